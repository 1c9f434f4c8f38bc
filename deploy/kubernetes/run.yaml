# One run. The pod's log is its result in JSON, and the pod's termination message has its warnings and errors.
apiVersion: batch/v1
kind: Job
metadata:
  name: paxbench-run
spec:
  # A second pod could pass the check that the first one failed, and hide its result.
  backoffLimit: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: paxbench-run
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
      containers:
        - name: run
          image: paxbench
          imagePullPolicy: IfNotPresent
          # A pod's log mixes both streams, so stderr goes elsewhere. Exit code 2 may mean that nodes are still starting.
          command:
            - /bin/sh
            - -c
            - |
              for attempt in 1 2 3 4 5 6; do
                /opt/paxbench/bin/run.js "$@" >result.json 2>/dev/termination-log
                code=$?
                [ $code = 2 ] || break
              done
              cat result.json
              exit $code
            - paxbench
          args: [run, --cluster, /etc/paxbench/cluster.yaml, --duration, 10s, --clients, "10", --json, --quiet, --no-report]
          volumeMounts:
            - name: cluster
              mountPath: /etc/paxbench/cluster.yaml
              subPath: cluster.yaml
            - name: tls
              mountPath: /etc/paxbench/tls
              readOnly: true
      volumes:
        - name: cluster
          configMap:
            name: paxbench
        - name: tls
          secret:
            secretName: paxbench-tls
            defaultMode: 288 # 0440
