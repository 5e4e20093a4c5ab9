# Continuous backup, with a token that can only read and back up.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: raftkv-backup
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: raftkv-backup}
  template:
    metadata:
      labels: {app: raftkv-backup}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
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
          args: [raftkvctl, backup, follow, --keep-daily, "7", --yes]
          envFrom:
            - configMapRef: {name: raftkv-client}
          env:
            - {name: RAFTKVCTL_TOKEN_FILE, value: /etc/raftkv/backup/token}
          resources:
            requests: {cpu: 50m, memory: 256Mi}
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
            - {name: backup, mountPath: /etc/raftkv/backup}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: scratch, emptyDir: {}} # Holds temporary copies of the data, so keep it on disk.
        - {name: client, secret: {secretName: raftkv-client, defaultMode: 0440}}
        - {name: repository, persistentVolumeClaim: {claimName: raftkv-backup}}
        - {name: backup, secret: {secretName: raftkv-backup, defaultMode: 0440}}
