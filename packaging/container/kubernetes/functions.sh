# shellcheck shell=bash disable=SC2016,SC2034 source-path=SCRIPTDIR
# The commands of runbooks/containers.md for Kubernetes. Source this file, and run them from its directory.
# They use the namespace of kubectl's current context.
. "$(dirname "${BASH_SOURCE[0]:-$0}")/../procedures.sh"

NODE_DOMAIN=.raftkv

# Signs a token inside the pod, so that it works without a quorum and never leaves the cluster.
ctl() { # ctl ARGUMENT...
    local input=--stdin=false # kubectl would consume the input of a script or loop that calls this function.
    if [[ " $* " == *[\ =]-\ * || ($* == 'kv put '* && ${4:--} == -*) ]]; then input=--stdin; fi
    [[ ! -t 0 || ! -t 1 ]] || input=-it
    kubectl exec $input deployment/raftkv-tools -- sh -ec \
        'token=$(raftkv-agent token "$0" --role admin --expires 1h); USER=$0 RAFTKVCTL_TOKEN=$token exec raftkvctl "$@"' \
        "${USER:-admin}" "$@"
}

in_container() { # in_container NODE|tools|backup COMMAND...
    kubectl exec --stdin "$(_resource "$1")" -- "${@:2}"
}

logs() { # logs NODE|backup [OPTION...]
    kubectl logs "$(_resource "$1")" "${@:2}"
}

stop_nodes() {
    nodes >/dev/null &&
        kubectl scale statefulset/raftkv --replicas=0 &&
        kubectl delete pod --selector=app=raftkv --timeout="$(_timeout)s" # Waits until the pods are gone.
}

start_nodes() {
    local all
    all=$(nodes) && kubectl scale statefulset/raftkv --replicas="$(grep -c . <<<"$all")"
}

on_volume() { # on_volume NODE COMMAND...
    local image result=0 input=--stdin=false
    [[ " $* " != *' --import '* ]] || input=--stdin
    kubectl get "persistentvolumeclaim/data-$1" >/dev/null || return
    image=$(kubectl get statefulset/raftkv --output 'jsonpath={.spec.template.spec.containers[0].image}') || return
    if kubectl get pod/raftkv-maintenance >/dev/null 2>&1; then
        echo "An interrupted on_volume may still be running. When it has finished, run: kubectl delete pod/raftkv-maintenance" >&2
        return 1
    fi
    sed "s|data-raftkv-0|data-$1|; s|image: .*|image: $image|" maintenance.yaml | kubectl create --filename - >&2 || return
    kubectl wait pod/raftkv-maintenance --for=condition=Ready --timeout="$(_timeout)s" >&2 &&
        kubectl exec $input pod/raftkv-maintenance -- "${@:2}" || result=$?
    kubectl delete pod/raftkv-maintenance >&2
    return $result
}

_resource() { # _resource NODE|tools|backup
    if [[ $1 == raftkv-[0-9]* ]]; then echo "pod/$1"; else echo "deployment/raftkv-$1"; fi
}

# Fails after a manual kubectl scale, because the extra pods have joined the cluster and no procedure may skip them.
_initial_members() {
    local members replicas
    members=$(kubectl get configmap/raftkv --output 'jsonpath={.data.RAFTKV_RAFT__INITIAL_MEMBERS}') &&
        replicas=$(kubectl get statefulset/raftkv --output 'jsonpath={.spec.replicas}') || return
    ((replicas == 0)) || [[ $members == *"raftkv-$((replicas - 1))."* ]] ||
        _fail "The StatefulSet was scaled to $replicas replicas manually. Remove the extra nodes, or run: set_node_count 5" || return
    echo "$members"
}

_running_nodes() {
    kubectl get pod --selector=app=raftkv --output name
}

# Evicts even an unready pod, because it may become ready just as a drain or another administrator evicts the next pod.
_recreate() { # _recreate NODE
    local uid
    uid=$(_pod_uid "$1") && _await _evict "$1" "$uid"
}

# Succeeds once the pod with this UID is gone. Until then, requests the pod's eviction.
_evict() { # _evict NODE UID
    local current namespace
    current=$(_pod_uid "$1") || return
    [[ $current == "$2" ]] || return 0
    namespace=$(kubectl get "pod/$1" --output 'jsonpath={.metadata.namespace}') || return
    kubectl create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" --filename - >/dev/null <<JSON
{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "$1"}, "deleteOptions": {"preconditions": {"uid": "$2"}}}
JSON
    return 1
}

_pod_uid() { # _pod_uid NODE
    kubectl get "pod/$1" --ignore-not-found --output 'jsonpath={.metadata.uid}'
}

_update_client() { # _update_client tools|backup IMAGE
    _record_image "$1.yaml" "$2" &&
        kubectl set image "deployment/raftkv-$1" "raftkv=$2" &&
        kubectl rollout status "deployment/raftkv-$1" --timeout="$(_timeout)s"
}

# A StatefulSet with another update strategy would restart its pods automatically.
_set_node_image() { # _set_node_image IMAGE
    _record_image cluster.yaml "$1" &&
        kubectl patch statefulset/raftkv --patch 'spec: {updateStrategy: {type: OnDelete, rollingUpdate: null}}' >/dev/null &&
        kubectl set image statefulset/raftkv "raftkv=$1"
}

_set_node_count() { # _set_node_count COUNT
    local members
    members=$(seq -f 'raftkv-%g.raftkv:8080' 0 $(($1 - 1)) | paste -s -d , -)
    _record cluster.yaml "s|INITIAL_MEMBERS: .*|INITIAL_MEMBERS: $members|; s|replicas: .*|replicas: $1|" &&
        kubectl patch configmap/raftkv --patch "data: {RAFTKV_RAFT__INITIAL_MEMBERS: '$members'}" &&
        kubectl scale statefulset/raftkv --replicas="$1"
}

_delete_volume() { # _delete_volume NODE
    kubectl delete "persistentvolumeclaim/data-$1" "pod/$1" --ignore-not-found --timeout="$(_timeout)s"
}

# Records a change in the manifest, so that a later kubectl apply does not revert the change.
_record() { # _record MANIFEST SED-SCRIPT
    sed "$2" "$1" >"$1.new" && mv "$1.new" "$1"
}

_record_image() { # _record_image MANIFEST IMAGE
    _record "$1" "/- name: raftkv$/,/image:/s|image: .*|image: $2|"
}
