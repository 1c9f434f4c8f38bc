name: leader-crash
summary: "the leader crashes at 1 s and restarts from its journal at 5 s; without a leader, the replica that --leader names"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, crash: leader }
  - { at: 5s, restart: all }
