name: follower-isolated-4s
summary: "a follower is cut off at 1 s, for as long as the leader in leader-isolated; clients still reach it"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, isolate: follower }
  - { at: 5s, heal: all }
