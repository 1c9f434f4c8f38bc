name: leader-slow-clock
summary: "from 1 s on, the leader is cut off and its clock runs ten times too slowly, so it trusts an expired lease"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, clock: { replica: leader, rate: 0.1 } }
  - { at: 1s, isolate: leader }
  - { at: 7s, heal: all }
