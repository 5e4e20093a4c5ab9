# The context that raftkvctl uses inside the pods. This file is not a Kubernetes manifest.
apiVersion: raftkvctl/v1
current_context: raftkv
contexts:
  - name: raftkv
    endpoints:
      - https://raftkv-0.raftkv:8080
      - https://raftkv-1.raftkv:8080
      - https://raftkv-2.raftkv:8080
    tls:
      ca: /etc/raftkv/client/ca.pem
