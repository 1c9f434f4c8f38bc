# µs of CPU; docs/inputs.md explains each

name: measured
source: "measured by paxbench calibrate on 2026-12-31: tcp, 5 replicas, durability none, Intel(R) Xeon(R) Processor with 2 cores, Node v24.21.0; real CPU times at --replica-cpu 0.2, which --costs charges to cores of full speed"
costs: { turn: 51.8, read: 0, write: 6.13, byteIn: 0.000787, byteOut: 0.000552, record: 0, sync: 0, receive: 0.584, send: 0.226, request: 0.0312, execute: 0.295, sign: 30.8, verify: 95, digest: 0.228, byteDigested: 0.000571 }
protocols:
  epaxos: { receive: 1.49, send: 0, request: 0, execute: 0.729 }
  multipaxos: { receive: 0.167, send: 0.296, request: 0.0471, execute: 0.163 }
  omnipaxos: { receive: 0.32, send: 0.293, request: 0.0303, execute: 0.136 }
  raft: { receive: 0.36, send: 0.316, request: 0.0473, execute: 0.152 }
load: { turn: 64.4, read: 0, write: 0, byteIn: 0, byteOut: 0.000865, record: 0, sync: 0, receive: 0.473, send: 0, request: 0, execute: 0 }
judge: { execute: 0.121 }
calibration:
  command: paxbench calibrate -p multipaxos,raft,omnipaxos,epaxos --replicas 5 --replica-cpu auto --conflict 0.02 --clients 1,8,128 --duration 800ms --set thrifty=true --set ask=leader --set epaxos.ask=nearest --out src/catalog/costs/measured.yaml
  environment: { paxbench: 0.5.0, git: b6b31b899819-dirty, node: v24.21.0, cpu: Intel(R) Xeon(R) Processor, cores: 2, load: 3.33, durability: none, machineCores: 2 }
  replicaCpu: 0.2
  samples: 180
  cpuOffBy: { median: 0.053, most: 0.697 }
  ratiosOffBy: { median: 0.119, most: 0.305 }
