name: chained
summary: "from 1 s on, three replicas form a line with the leader at one end, and all other replicas are cut off"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, only: [[leader, follower1], [follower1, follower2]] }
  - { at: 31s, heal: all }
