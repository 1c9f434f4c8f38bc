name: even-serial
source: >-
  A. Charapko, Paxos Performance Model (github.com/acharapko/ppm), its sample values for Paxos on a 980 Mbit/s network, for every
  protocol: a message is serialised in 1 µs and deserialised in 25 µs, one at a time and without batching
costs: { inputs: 1, receive: 25, send: 1, request: 26, byteIn: 0.00816, byteOut: 0.00816 }
