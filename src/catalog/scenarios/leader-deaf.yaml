name: leader-deaf
summary: "from 1 s on, the leader receives nothing, but can still send"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, cut: [all, leader] }
  - { at: 31s, heal: all }
