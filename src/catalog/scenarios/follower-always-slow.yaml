name: follower-always-slow
summary: "the messages of a follower arrive 300 ms late, from the start of the warm-up, so that the onset is not measured"
steps:
  - { at: warmup, delay: { from: follower, to: all, extra: 300ms } }
