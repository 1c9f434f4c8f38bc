name: leader-always-slow
summary: "the messages of the first leader arrive 300 ms late, from the start of the warm-up, so that the onset is not measured"
steps:
  - { at: warmup, delay: { from: leader, to: all, extra: 300ms } }
