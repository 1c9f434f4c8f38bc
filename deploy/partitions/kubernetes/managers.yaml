# The manager, which knows which partition has which range.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: paxbench-manager
spec:
  serviceName: paxbench
  replicas: 3
  podManagementPolicy: Parallel # no replica comes up without a majority
  selector:
    matchLabels:
      app.kubernetes.io/name: paxbench-manager
  template:
    metadata:
      labels:
        app.kubernetes.io/name: paxbench-manager
        app.kubernetes.io/part-of: paxbench
    spec:
      # A machine for each, as far as there are as many.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: paxbench-manager
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000 # "node" of the image
        fsGroup: 1000
      containers:
        - name: manager
          image: paxbench
          imagePullPolicy: IfNotPresent
          args: [manager, --cluster, /etc/paxbench/cluster.yaml, --id, $(POD_INDEX)]
          env:
            - name: POD_INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index'] # Kubernetes 1.28
          ports:
            - name: node
              containerPort: 7000
          readinessProbe:
            tcpSocket:
              port: node
          volumeMounts:
            - name: cluster
              mountPath: /etc/paxbench/cluster.yaml
              subPath: cluster.yaml
            - name: tls
              mountPath: /etc/paxbench/tls
              readOnly: true
            - name: data
              mountPath: /var/lib/paxbench
      volumes:
        - name: cluster
          configMap:
            name: paxbench
        - name: tls
          secret:
            secretName: paxbench-tls
            defaultMode: 288 # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
