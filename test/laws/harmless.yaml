name: harmless
summary: the link between two followers is 1 µs slower in the last second of an overload
steps:
  - { at: 9s, delay: { from: 1, to: 2, extra: 1us } }
