name: none
summary: "no faults are injected"
# A sweep can put these runs beside those of other scenarios, because they too measure the longest wait.
steps: []
