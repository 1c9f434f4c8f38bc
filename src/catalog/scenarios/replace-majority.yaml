name: replace-majority
summary: "three of five replicas are replaced at once at 2 s, replica 0 stays; needs --replicas 5 --spares 3"
needs: { replicas: 5, spares: 3 }
steps:
  - { at: 2s, members: [0, 1, 5, 6, 7] }
