name: manager-crash
summary: "needs --partitions; the manager's leader crashes at 1 s, just before range 1 is to move"
needs: { partitions: 2 }
# Times count from the end of the warm-up. Clients that have a map do not need the manager, so only a move shows the crash.
steps:
  - { at: 1s, crash: { manager: leader } }
  - { at: 1100ms, move: { range: 1, to: 0 } }
  - { at: 5s, restart: all }
