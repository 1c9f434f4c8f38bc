name: slower
source: a machine that is twenty times as slow as that of slow.yaml
costs: { inputs: 1, receive: 160000, send: 4000, request: 800000 }
