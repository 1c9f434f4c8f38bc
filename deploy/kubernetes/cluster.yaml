# What all nodes are started with, and the names under which they find each other.
apiVersion: v1
kind: ConfigMap
metadata:
  name: paxbench
data:
  cluster.yaml: |
    name: kubernetes
    protocol: raft
    replicas:
      - paxbench-replica-0.paxbench:7000
      - paxbench-replica-1.paxbench:7000
      - paxbench-replica-2.paxbench:7000
    loads:
      - paxbench-load-0.paxbench:7000
      - paxbench-load-1.paxbench:7000
    durability: fsync
    data: /var/lib/paxbench
    tls:
      ca: /etc/paxbench/tls/ca.pem
      cert: /etc/paxbench/tls/node.pem
      key: /etc/paxbench/tls/node.key
---
apiVersion: v1
kind: Service
metadata:
  name: paxbench
spec:
  clusterIP: None # a name for each pod, not one for all
  publishNotReadyAddresses: true # a replica looks for the others, and for itself, while it starts
  selector:
    app.kubernetes.io/part-of: paxbench
  ports:
    - name: node
      port: 7000
