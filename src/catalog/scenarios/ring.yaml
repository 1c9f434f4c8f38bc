name: ring
summary: "from 1 s on, leader, follower1, follower2, follower3 and follower4 form a ring; any others are cut off"
needs: { replicas: 5 }
# Times count from the end of the warm-up.
steps:
  - { at: 1s, only: [[leader, follower1], [follower1, follower2], [follower2, follower3], [follower3, follower4], [follower4, leader]] }
  - { at: 31s, heal: all }
