name: leader-twin
summary: "from 1 s on, two copies of the leader run under one identity, each linked to half of its peers"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, twin: leader }
  - { at: 11s, heal: all }
