name: follower-isolated
summary: "a follower is cut off from all others, both ways, at 1 s; clients still reach it"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, isolate: follower }
  - { at: 11s, heal: all }
