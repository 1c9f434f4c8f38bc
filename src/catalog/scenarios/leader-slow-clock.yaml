name: leader-slow-clock
summary: "the leader is cut off from 1 s to 7 s, and its clock goes ten times too slowly: its lease outlasts its place"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, clock: { replica: leader, rate: 0.1 } }
  - { at: 1s, isolate: leader }
  - { at: 7s, heal: all }
