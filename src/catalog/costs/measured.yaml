# µs of CPU; docs/inputs.md explains each
#
# `scan` was measured apart, on an idle AMD EPYC with 2 cores, from the CPU times of
#   paxbench sweep -p raft --workload ycsb --set mix=e --vary maxScan=1,30,100,300 --replicas 1 --transport tcp --clients 10 --duration 2s
# By least squares, a record took 0.856 µs at the replica, which counts it twice, and 0.515 µs at the load generator.
# Both are multiplied by 8.53, because with mix=c an operation took that replica 3.75 µs, and takes 32.0 µs with this file.

name: measured
source: "measured by paxbench calibrate on 2026-12-31: tcp, 5 replicas, durability none, Intel(R) Xeon(R) Processor @ 2.00GHz with 2 cores, Node v24.21.0; real CPU times at --replica-cpu 0.2, which --costs charges to cores of full speed"
costs: { turn: 147, read: 0, write: 8.39, byteIn: 0.0013, byteOut: 0.000993, record: 0, sync: 0, receive: 1.52, send: 0.671, request: 0.45, execute: 1.03, sign: 107, verify: 329, digest: 1.5, byteDigested: 0.00592, scan: 3.65 }
protocols:
  epaxos: { receive: 3.61, send: 0, request: 0.422, execute: 2.27 }
  multipaxos: { receive: 0.795, send: 0.96, request: 0.503, execute: 0.512 }
  omnipaxos: { receive: 0.709, send: 0.736, request: 0.587, execute: 0.764 }
  raft: { receive: 0.973, send: 0.989, request: 0.288, execute: 0.568 }
load: { turn: 149, read: 0, write: 0, byteIn: 0, byteOut: 0.00146, record: 0, sync: 0, receive: 1.83, send: 0, request: 0, execute: 0, scan: 4.4 }
checker: { execute: 0.525 }
calibration:
  command: paxbench calibrate -p multipaxos,raft,omnipaxos,epaxos --replicas 5 --replica-cpu auto --conflict 0.02 --clients 1,8,128 --duration 800ms --set thrifty=true --set ask=leader --set epaxos.ask=nearest --test-repeat 2 --out src/catalog/costs/measured.yaml
  environment: { paxbench: 0.6.0, git: 8d3354482bf7-dirty, node: v24.21.0, cpu: Intel(R) Xeon(R) Processor @ 2.00GHz, cores: 2, load: 2.88, durability: none, machineCores: 2 }
  replicaCpu: 0.2
  samples: 180
  cpuOffBy: { median: 0.078, most: 0.218 }
  ratiosOffBy: { median: 0.045, most: 0.373 }
