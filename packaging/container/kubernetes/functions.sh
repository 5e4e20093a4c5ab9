# shellcheck shell=bash disable=SC2016,SC2034
# The commands of runbooks/containers.md for Kubernetes. Source this file, and run them from its directory.
# They use the namespace of kubectl's current context.

NODE_DOMAIN=.raftkv

# Signs a token inside the pod, so that it works without a quorum and never leaves the cluster.
ctl() { # ctl ARGUMENT...
    kubectl exec deployment/raftkv-tools -- sh -ec \
        'token=$(raftkv-agent token "$0" --role admin --expires 1h); RAFTKVCTL_TOKEN=$token exec raftkvctl "$@"' \
        "${USER:-admin}" "$@"
}

stop_nodes() {
    kubectl scale statefulset/raftkv --replicas=0 &&
        kubectl delete pod --selector=app=raftkv # Waits until the pods are gone.
}

start_nodes() {
    kubectl scale statefulset/raftkv --replicas=3
}

on_volume() { # on_volume NODE COMMAND...
    local image result=0
    image=$(kubectl get statefulset/raftkv --output 'jsonpath={.spec.template.spec.containers[0].image}') || return
    # Fails if the pod exists, because an interrupted command may still be running in it.
    sed "s|data-raftkv-0|data-$1|; s|image: .*|image: $image|" maintenance.yaml | kubectl create --filename - >&2 || return
    kubectl wait pod/raftkv-maintenance --for=condition=Ready --timeout=5m >&2 &&
        kubectl exec pod/raftkv-maintenance -- "${@:2}" || result=$?
    kubectl delete pod/raftkv-maintenance >&2
    return $result
}

update_image() { # update_image IMAGE
    kubectl set image statefulset/raftkv "raftkv=$1" &&
        kubectl rollout status statefulset/raftkv &&
        kubectl set image deployment/raftkv-backup deployment/raftkv-tools "raftkv=$1" &&
        kubectl rollout status deployment/raftkv-tools
}
