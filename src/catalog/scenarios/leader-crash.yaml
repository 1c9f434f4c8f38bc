name: leader-crash
summary: "the leader, or without one the replica that --leader names, crashes at 1 s"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, crash: leader }
  - { at: 5s, restart: all }
