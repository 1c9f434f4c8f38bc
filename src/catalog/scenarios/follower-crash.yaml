name: follower-crash
summary: "a follower crashes at 1 s"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, crash: follower }
  - { at: 5s, restart: all }
