# Mounts a stopped node's volume. on_volume in functions.sh selects the volume and the image.
apiVersion: v1
kind: Pod
metadata:
  name: raftkv-maintenance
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
        - {name: data, mountPath: /var/lib/raftkv}
  volumes:
    - {name: tmp, emptyDir: {}}
    - {name: scratch, emptyDir: {}} # Holds temporary copies of the data, so keep it on disk.
    - {name: client, secret: {secretName: raftkv-client, defaultMode: 0440}}
    - {name: repository, persistentVolumeClaim: {claimName: raftkv-backup}}
    - {name: data, persistentVolumeClaim: {claimName: data-raftkv-0}}
