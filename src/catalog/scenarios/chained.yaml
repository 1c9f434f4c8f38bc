name: chained
summary: "from 1 s on, leader, follower1 and follower2 form a line; any others are cut off"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, only: [[leader, follower1], [follower1, follower2]] }
  - { at: 31s, heal: all }
