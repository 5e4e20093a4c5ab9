# The backup repository, the settings of raftkvctl, and a pod in which administrators run it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: raftkv-client
data:
  RAFTKVCTL_CONFIG: /etc/raftkv/client/context.yaml
  RAFTKVCTL_KEY_FILE: /etc/raftkv/client/backup.key
  RAFTKVCTL_REPO: /backup/raftkv
---
# Choose a storage class that does not fail together with the nodes' volumes. UID 10001 must be able to write to the volume.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: raftkv-backup
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 50Gi}
---
# Anyone who can run commands in this pod is a RaftKV administrator.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: raftkv-tools
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: raftkv-tools}
  template:
    metadata:
      labels: {app: raftkv-tools}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: raftkv
          image: raftkv:local
          args: [sleep, infinity]
          workingDir: /var/tmp
          envFrom:
            - configMapRef: {name: raftkv-client}
          env:
            - {name: RAFTKV_JWT_SECRET_FILE, value: /etc/raftkv/node/jwt-secret}
          resources:
            requests: {cpu: 50m, memory: 32Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: scratch, mountPath: /var/tmp}
            - {name: client, mountPath: /etc/raftkv/client}
            - {name: repository, mountPath: /backup}
            - {name: node, mountPath: /etc/raftkv/node}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: scratch, emptyDir: {}} # Holds temporary copies of the data, so keep it on disk.
        - {name: client, secret: {secretName: raftkv-client, defaultMode: 0440}}
        - {name: repository, persistentVolumeClaim: {claimName: raftkv-backup}}
        - {name: node, secret: {secretName: raftkv-node, defaultMode: 0440}}
