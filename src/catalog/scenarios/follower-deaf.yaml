name: follower-deaf
summary: "from 1 s on, a follower receives nothing, but can still send"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, cut: [all, follower] }
  - { at: 31s, heal: all }
