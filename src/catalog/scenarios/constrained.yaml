name: constrained
summary: "follower1 loses leader at 1 s, and from 1.5 s on only follower1 reaches a majority; any others are cut off"
needs: { replicas: 5 }
# Times count from the end of the warm-up.
# The half second is half of an election timeout: time for the log to fall behind, too short for a new leader.
steps:
  - { at: 1s, cut: [leader, follower1] }
  - { at: 1s, cut: [follower1, leader] }
  - { at: 1.5s, only: [[follower1, follower2], [follower1, follower3], [follower1, follower4]] }
  - { at: 31s, heal: all }
