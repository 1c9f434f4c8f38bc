name: message-loss
summary: "1 % of the messages between replicas are lost, and the transport does not resend them"
# Times count from the end of the warm-up.
steps:
  - { at: 0s, loss: { from: all, to: all, share: 0.01 } }
  - { at: 30s, heal: all }
