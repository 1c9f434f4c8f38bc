name: follower-crash
summary: "a follower crashes at 1 s and restarts from its journal at 5 s"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, crash: follower }
  - { at: 5s, restart: all }
