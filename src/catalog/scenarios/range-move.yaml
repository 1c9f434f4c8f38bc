name: range-move
summary: "range 1 moves to partition 0 at 1 s, and back at 5 s; needs --partitions"
needs: { partitions: 2 }
# Times count from the end of the warm-up.
steps:
  - { at: 1s, move: { range: 1, to: 0 } }
  - { at: 5s, move: { range: 1, to: 1 } }
