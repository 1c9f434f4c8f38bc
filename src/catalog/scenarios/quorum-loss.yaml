name: quorum-loss
summary: "from 1 s on, only follower1 reaches a majority; any others are cut off"
needs: { replicas: 5 }
# Times count from the end of the warm-up.
steps:
  - { at: 1s, only: [[follower1, leader], [follower1, follower2], [follower1, follower3], [follower1, follower4]] }
  - { at: 31s, heal: all }
