name: leader-partitioned
summary: "the leader and one follower are cut off from the rest at 1 s; they are a minority of five replicas"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, partition: [[leader, follower1]] }
  - { at: 5s, heal: all }
