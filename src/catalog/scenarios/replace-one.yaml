name: replace-one
summary: "one follower of five replicas is replaced at 2 s; needs --replicas 5 --spares 1"
needs: { replicas: 5, spares: 1 }
steps:
  - { at: 2s, replace: { old: follower, new: 5 } }
