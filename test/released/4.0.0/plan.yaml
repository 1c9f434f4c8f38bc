name: served
measure: response.mean
run:
  protocol: [epaxos]
  transport: sim
  topology: even-20ms
  replicas: 5
  clients: 1
  conflict: 0.3
  repeat: 1
vary:
  scenario: [none, quorum-loss]
longer:
  - { at: { scenario: none }, duration: 120s }
