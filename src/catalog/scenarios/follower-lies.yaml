name: follower-lies
summary: "from 1 s on, a follower gives clients wrong results, and corrupts a tenth of its messages"
# Times count from the end of the warm-up.
steps:
  - { at: 1s, lie: follower }
  - { at: 1s, corrupt: { replica: follower, share: 0.1 } }
  - { at: 11s, heal: all }
