name: leader-isolated
summary: "the leader is cut off from all others, both ways, at 1 s; clients still reach it"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, isolate: leader }
  - { at: 5s, heal: all }
