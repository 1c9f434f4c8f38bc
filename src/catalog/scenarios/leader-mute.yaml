name: leader-mute
summary: "from 1 s on, the leader cannot send, but still receives"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, cut: [leader, all] }
  - { at: 31s, heal: all }
