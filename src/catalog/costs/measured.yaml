# µs of CPU; docs/inputs.md explains each

name: measured
source: "measured by paxbench calibrate on 2026-12-31: tcp, 5 replicas, durability none, Intel(R) Xeon(R) Processor with 2 cores, Node v24.21.0; real CPU times at --replica-cpu 0.2, which --costs charges to cores of full speed"
costs: { turn: 62, read: 0, write: 12.2, byteIn: 0.000794, byteOut: 0.000515, record: 0, sync: 0, receive: 0.592, send: 0.219, request: 0.0449, execute: 0.259, sign: 30.9, verify: 95, digest: 0.228, byteDigested: 0.000572 }
protocols:
  epaxos: { receive: 1.37, send: 0, request: 0, execute: 0.517 }
  multipaxos: { receive: 0.323, send: 0.254, request: 0.0656, execute: 0.159 }
  omnipaxos: { receive: 0.221, send: 0.321, request: 0.057, execute: 0.172 }
  raft: { receive: 0.453, send: 0.302, request: 0.0571, execute: 0.187 }
load: { turn: 81.7, read: 0, write: 0, byteIn: 0, byteOut: 0.000841, record: 0, sync: 0, receive: 0.625, send: 0, request: 0, execute: 0 }
judge: { execute: 0.155 }
calibration:
  command: paxbench calibrate -p multipaxos,raft,omnipaxos,epaxos --replicas 5 --replica-cpu auto --conflict 0.02 --clients 1,8,128 --duration 800ms --set thrifty=true --set ask=leader --set epaxos.ask=nearest --test-repeat 2 --out src/catalog/costs/measured.yaml
  environment: { paxbench: 0.6.0, git: 58d464e5e257-dirty, node: v24.21.0, cpu: Intel(R) Xeon(R) Processor, cores: 2, load: 6.53, durability: none, machineCores: 2 }
  replicaCpu: 0.2
  samples: 180
  cpuOffBy: { median: 0.05, most: 0.382 }
  ratiosOffBy: { median: 0.046, most: 0.124 }
