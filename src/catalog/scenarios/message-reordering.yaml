name: message-reordering
summary: "10 % of the messages between replicas are overtaken by later ones"
# Times count from the end of the warm-up.
steps:
  - { at: 0s, reorder: { from: all, to: all, share: 0.1 } }
  - { at: 30s, heal: all }
