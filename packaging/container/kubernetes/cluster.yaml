# Three nodes with TLS and authentication. runbooks/containers.md creates the secrets and initializes the cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  name: raftkv
data:
  RAFTKV_RAFT__ENABLED: "true"
  RAFTKV_RAFT__INITIAL_MEMBERS: raftkv-0.raftkv:8080,raftkv-1.raftkv:8080,raftkv-2.raftkv:8080
  RAFTKV_RAFT__TLS__ENABLED: "true"
  RAFTKV_RAFT__TLS__CERTIFICATE: /etc/raftkv/node/node.pem
  RAFTKV_RAFT__TLS__KEY: /etc/raftkv/node/node.pem
  RAFTKV_RAFT__TLS__CA: /etc/raftkv/node/ca.pem
  RAFTKV_RAFT__TLS__PEER_NAME: member.raftkv
  RAFTKV_TLS__ENABLED: "true"
  RAFTKV_TLS__CERTIFICATE: /etc/raftkv/node/node.pem
  RAFTKV_TLS__KEY: /etc/raftkv/node/node.pem
  RAFTKV_TLS__CA: /etc/raftkv/node/ca.pem
  RAFTKV_AUTH__ENABLED: "true"
  RAFTKV_JWT_SECRET_FILE: /etc/raftkv/node/jwt-secret
  # RAFTKV_ETCD__ADDR: ":2379"
  # RAFTKV_LIMITS__MAX_REQUEST_SIZE: 3MiB
  # RAFTKV_ETCD__CLIENT_CA: /etc/raftkv/etcd/ca.pem
---
# Gives each node a stable name. Nodes must find each other before they can become ready.
apiVersion: v1
kind: Service
metadata:
  name: raftkv
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: raftkv}
  ports:
    - {name: https, port: 8080}
    - {name: raft, port: 7000}
---
# Routes clients to the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: raftkv-client
spec:
  selector: {app: raftkv}
  ports:
    - {name: https, port: 8080}
    - {name: etcd, port: 2379}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raftkv
spec:
  maxUnavailable: 1
  # Otherwise, two failing pods of five could not be restarted with corrected settings.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: raftkv}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raftkv
spec:
  serviceName: raftkv
  replicas: 3
  podManagementPolicy: Parallel # One node alone has no quorum, and never becomes ready.
  # A rolling update would restart a healthy pod while another is down. Use restart_nodes in functions.sh instead.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  selector:
    matchLabels: {app: raftkv}
  template:
    metadata:
      labels: {app: raftkv}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: raftkv}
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
          envFrom:
            - configMapRef: {name: raftkv}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: RAFTKV_RAFT__ADVERTISE_ADDR
              value: $(POD_NAME).raftkv:7000
          ports:
            - {name: https, containerPort: 8080}
            - {name: raft, containerPort: 7000}
          startupProbe: # Allows 15 minutes to verify a large snapshot and WAL.
            exec: {command: [raftkv-probe, live]}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 180
          livenessProbe:
            exec: {command: [raftkv-probe, live]}
            periodSeconds: 15
            timeoutSeconds: 5
            failureThreshold: 8
          readinessProbe:
            exec: {command: [raftkv-probe, ready]}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: node, mountPath: /etc/raftkv/node}
            - {name: etcd, mountPath: /etc/raftkv/etcd}
            - {name: data, mountPath: /var/lib/raftkv}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: node, secret: {secretName: raftkv-node, defaultMode: 0440}}
        - {name: etcd, configMap: {name: raftkv-etcd, optional: true}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
