name: leader-busy
summary: "replica 0, the first leader, needs 50 µs more for each input, about three times as long with --costs even"
# Times count from the end of the warm-up.
steps:
  - { at: 0s, slow: { replica: 0, each: 0.05ms } }
