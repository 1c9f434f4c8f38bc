# A campaign in 16 shards, each in a folder of its own on a volume that all pods share. For a sweep, change the args.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: paxbench-campaign
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 1Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: paxbench-campaign
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  # A shard that finds a violation fails, and would find it again. The other shards go on.
  backoffLimitPerIndex: 0
  podFailurePolicy:
    rules:
      - action: Ignore # a pod that was evicted runs again
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: paxbench-campaign
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
      containers:
        - name: shard
          image: paxbench
          imagePullPolicy: IfNotPresent
          args: [fuzz, -p, raft, --seeds, "1000000", --shard, $(POD_INDEX)/16, --out, /campaign/shards/$(POD_INDEX)]
          env:
            - name: POD_INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.annotations['batch.kubernetes.io/job-completion-index']
          resources:
            requests:
              cpu: "2"
              memory: 1Gi
            limits: # paxbench chooses its threads by these
              cpu: "2"
              memory: 2Gi
          volumeMounts:
            - name: campaign
              mountPath: /campaign
      volumes:
        - name: campaign
          persistentVolumeClaim:
            claimName: paxbench-campaign
