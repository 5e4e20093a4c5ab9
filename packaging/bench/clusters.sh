# Starts etcd and RaftKV clusters on loopback, in a temporary directory that is removed on exit. The benchmarks source this
# file after setting $here. Members are named etcd1, agent1 and so on, and $pids maps these names to process IDs.
# "use secured" selects a second pair of clusters with TLS and tokens, and "use baseline" a cluster of the build in
# $baseline_dist. With $all_secured, every cluster has TLS and tokens.
# shellcheck shell=bash
agent=${here:?}/../../agent/target/dist/bin/raftkv-agent
ctl=$here/../../ctl/target/dist/bin/raftkvctl

install_package() { # PACKAGE
    echo "installing $1" >&2
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "$1" >/dev/null
}
require() { command -v "$1" >/dev/null || install_package "$2"; } # COMMAND PACKAGE
# shellcheck source=etcd.sh
. "$here/etcd.sh"
# shellcheck source=cpu-quota.sh
. "$here/cpu-quota.sh"
require curl curl
require jq jq
require cc gcc
echo '#include <openssl/ssl.h>' | cc -E - >/dev/null 2>&1 || install_package libssl-dev
[ -x "$agent" ] || { echo "$agent is missing: build it first with mvn -DskipTests package" >&2; exit 1; }

work=$(mktemp -d)
export XDG_CONFIG_HOME=$work/config XDG_STATE_HOME=$work/state RAFTKV_CONFIG_DIR=$work/config # isolates raftkvctl's files
declare -A pids
stop_all() {
    for name in "${!pids[@]}"; do kill "${pids[$name]}" 2>/dev/null || true; done
    for name in "${!pids[@]}"; do wait "${pids[$name]}" 2>/dev/null || true; done
    pids=()
}
# Uses SIGKILL because the data is discarded, and a graceful shutdown can take seconds or hang.
clean_up() {
    trap '' INT TERM
    kill -KILL "${pids[@]}" || true
    stop_all
    rm -rf "$work"
    remove_cpu_quotas
}
trap 'clean_up 2>/dev/null' EXIT
trap 'trap "" INT TERM; exit 130' INT TERM

await() { # WHAT COMMAND...: retries the command until it succeeds, for at most a minute
    local what=$1 deadline=$((SECONDS + 60))
    shift
    until "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt $deadline ] || { echo "timed out waiting for $what; the logs end with:" >&2; tail -n 5 "$work"/*.log >&2; exit 1; }
        sleep 0.1
    done
}

ca=$work/ca/bench/ca.pem

use() { # default|secured|baseline
    scheme=http${all_secured:+s}
    case $1 in
        secured) side=secured- scheme=https port_offset=100 ;;
        baseline) side=baseline- port_offset=200 ;;
        *) side='' port_offset=0 ;;
    esac
}
use default

use_cluster() { # [secured-|baseline-]agent|etcd: also sets $system to agent or etcd
    system=${1#*-}
    use "${1%-*}"
}

etcd_port() { echo $((23790 + port_offset + 10 * $1)); }
http_port() { echo $((18080 + port_offset + $1)); }
agent_etcd_port() { echo $((18380 + port_offset + $1)); }
raft_port() { echo $((17000 + port_offset + $1)); }
etcd_url() { echo "$scheme://127.0.0.1:$(etcd_port "$1")"; }
peer_port() { echo $(($(etcd_port "$1") + 1)); }
advertised() { if [ "${delay_micros:-}" ]; then echo $(($1 + 1000)); else echo "$1"; fi; } # PORT: with $delay_micros, other members connect to a relay
peer_url() { echo "$scheme://127.0.0.1:$(advertised "$(peer_port "$1")")"; }
agent_url() { echo "$scheme://127.0.0.1:$(http_port "$1")"; }

ask() { if [ "$scheme" = https ]; then curl -sf --cacert "$ca" "$@"; else curl -sf "$@"; fi; }

operate() { "$ctl" --config "$work/contexts.yaml" --context bench --quiet "$@" >/dev/null; }

# Must run before a secured cluster starts. Both systems use the same certificates.
make_credentials() { # COUNT
    local node node_options=()
    [ -x "$ctl" ] || { echo "$ctl is missing: build it first with mvn -DskipTests package" >&2; exit 1; }
    for ((node = 1; node <= $1; node++)); do node_options+=(--node "id=node$node,http=$(use secured && agent_url "$node")"); done
    operate context add bench "${node_options[@]}"
    operate tls init
    for ((node = 1; node <= $1; node++)); do operate tls add "node$node" --out "$work/node$node.pem"; done
    head -c 48 /dev/urandom | base64 >"$work/secret"
    echo 'auth: {enabled: true}' >"$work/secured.yaml"
    RAFTKV_JWT_SECRET_FILE=$work/secret "$agent" token operator --role admin --config "$work/secured.yaml" >"$work/admin.token"
}

administer() { "$ctl" --endpoints "$(agent_url 1)" --ca "$ca" --token-file "$work/admin.token" --quiet "$@" >/dev/null; }

start_etcd() { # NODE COUNT
    local peers='' node name=${side}etcd$1 own=$work/node$1.pem tls_options=()
    for ((node = 1; node <= $2; node++)); do peers+="${peers:+,}m$node=$(peer_url "$node")"; done
    [ "$scheme" = http ] || tls_options=(--cert-file "$own" --key-file "$own" --peer-cert-file "$own" --peer-key-file "$own"
        --peer-trusted-ca-file "$ca" --peer-client-cert-auth --auth-token-ttl 86400)
    exec_member "$name" etcd --name "m$1" --data-dir "$work/$name" --listen-client-urls "$(etcd_url "$1")" --advertise-client-urls "$(etcd_url "$1")" \
        --listen-peer-urls "$scheme://127.0.0.1:$(peer_port "$1")" \
        --initial-advertise-peer-urls "$(peer_url "$1")" --initial-cluster "$peers" \
        --logger zap --log-level error "${tls_options[@]}" >>"$work/$name.log" 2>&1 &
    pids[$name]=$!
}

etcd_healthy() { ask -m 1 "$(etcd_url "$1")/health" | grep -q '"true"'; }

etcd_leader() { # COUNT
    local node
    for ((node = 1; node <= $1; node++)); do
        ask -m 1 -d '{}' "$(etcd_url "$node")/v3/maintenance/status" |
            jq -e '.leader == .header.member_id' >/dev/null && echo "$node" && return
    done
    return 1
}

start_etcd_cluster() { # COUNT
    local node
    for ((node = 1; node <= $1; node++)); do start_etcd "$node" "$1"; done
    for ((node = 1; node <= $1; node++)); do await "${side}etcd $node" etcd_healthy "$node"; done
    await "the ${side}etcd leader" etcd_leader "$1"
    [ "$scheme" = http ] || make_etcd_token
}

# Enables authentication, and saves the token of a user who may write kv-load's keys, which start with "k".
make_etcd_token() {
    local path body
    while read -r path body; do
        ask -m 10 -o "$work/answer" -d "$body" "$(etcd_url 1)/v3/auth/$path" || { echo "etcd refused auth/$path" >&2; exit 1; }
    done <<'END'
user/add {"name":"root","password":"root"}
user/grant {"user":"root","role":"root"}
role/add {"name":"load"}
role/grant {"name":"load","perm":{"permType":"READWRITE","key":"aw==","range_end":"bA=="}}
user/add {"name":"load","password":"load"}
user/grant {"user":"load","role":"load"}
enable {}
authenticate {"name":"load","password":"load"}
END
    jq -r .token "$work/answer" >"$work/${side}etcd.token"
}

start_agent() { # NODE COUNT; with a COUNT of 1, each NODE is standalone
    local join='' bootstrap=false name=${side}agent$1 section variables=() options=() launcher=$agent
    [ "$side" != baseline- ] || launcher=${baseline_dist:?}/bin/raftkv-agent
    if [ "$1" = 1 ] || [ "$2" = 1 ]; then bootstrap=true; else join=$(agent_url 1); fi
    if [ "$scheme" = https ]; then
        options=(--config "$work/secured.yaml")
        variables=("RAFTKV_JWT_SECRET_FILE=$work/secret" RAFTKV_RAFT__TLS__PEER_NAME=member.raftkv)
        for section in RAFTKV_TLS RAFTKV_RAFT__TLS; do
            variables+=("${section}__ENABLED=true" "${section}__CA=$ca" "${section}__"{CERTIFICATE,KEY}"=$work/node$1.pem")
        done
    fi
    [ -z "${agent_etcd_api:-}" ] || variables+=("RAFTKV_ETCD__ADDR=127.0.0.1:$(agent_etcd_port "$1")")
    RAFTKV_SERVER__HTTP_ADDR=127.0.0.1:$(http_port "$1") RAFTKV_STORAGE__DATA_DIR=$work/$name \
        RAFTKV_RAFT__ENABLED=$([ "$2" -gt 1 ] && echo true || echo false) RAFTKV_RAFT__NODE_ID=node$1 \
        RAFTKV_RAFT__RAFT_ADDR=127.0.0.1:$(raft_port "$1") RAFTKV_RAFT__ADVERTISE_ADDR=127.0.0.1:$(advertised "$(raft_port "$1")") \
        RAFTKV_SERVER__ADVERTISE_HTTP=$scheme://127.0.0.1:$(advertised "$(http_port "$1")") \
        RAFTKV_RAFT__BOOTSTRAP=$bootstrap RAFTKV_RAFT__JOIN_ADDR=$join RAFTKV_LIMITS__MEMORY=${agent_memory:-1GiB} \
        RAFTKV_STORAGE__RESERVE=64MiB exec_member "$name" env "${variables[@]}" "$launcher" "${options[@]}" >>"$work/$name.log" 2>&1 &
    pids[$name]=$!
}

agent_healthy() { ask -m 2 "$(agent_url "$1")/health"; }

agent_ready() { ask -m 2 "$(agent_url "$1")/ready"; }

agents_voting() { # COUNT
    [ "$(ask -m 2 "$(agent_url 1)/cluster/nodes" | jq '[.nodes[] | select(.suffrage == "Voter")] | length')" = "$1" ]
}

agent_leader() { # COUNT
    local node
    for ((node = 1; node <= $1; node++)); do
        ask -m 2 "$(agent_url "$node")/cluster/leader" | jq -e '.state == "Leader"' >/dev/null && echo "$node" && return
    done
    return 1
}

# A secured cluster gets a token that may write kv-load's keys.
start_agent_cluster() { # COUNT
    local node
    start_agent 1 "$1"
    await "${side}agent 1" agent_leader 1
    for ((node = 2; node <= $1; node++)); do start_agent "$node" "$1"; done
    await "$1 voters" agents_voting "$1"
    for ((node = 1; node <= $1; node++)); do await "${side}agent $node" agent_ready "$node"; done
    [ "$scheme" = http ] || administer token create load --write k --out "$work/${side}agent.token"
}

compile() { # PROGRAM: compiles PROGRAM.c from this directory into $work
    cc -O2 -std=gnu11 -Wall -Wextra -o "$work/$1" "$here/$1.c"
}

start_delay_relay() { # agent|etcd COUNT: delays the traffic between a cluster's members by $delay_micros in each direction
    local node port ports=() routes=()
    for ((node = 1; node <= $2; node++)); do
        if [ "$1" = agent ]; then ports+=("$(raft_port $node)" "$(http_port $node)"); else ports+=("$(peer_port $node)"); fi
    done
    for port in "${ports[@]}"; do routes+=("$(advertised "$port"):$port"); done
    [ -x "$work/delay-relay" ] || compile delay-relay
    "$work/delay-relay" "${delay_micros:?}" "${routes[@]}" &
    pids[relay-$side$1]=$!
}

target_of() { if [ "$1" = agent ]; then echo http; else echo etcd-grpc; fi; } # agent|etcd

port_of() { # agent|etcd leader|follower COUNT
    local node
    node=$("${1}_leader" "$3") || { echo "$1 has no leader" >&2; exit 1; }
    [ "$2" = leader ] || node=$((node % $3 + 1))
    if [ "$1" = agent ]; then http_port "$node"; else etcd_port "$node"; fi
}

pids_of() { # agent|etcd
    local name
    for name in "${!pids[@]}"; do
        case $name in "$side$1"*) echo "${pids[$name]}" ;; esac
    done
}

load_member() { # TARGET NODE OPTIONS...: runs kv-load with the cluster's credentials and PIDs, and prints one line of JSON
    local target=$1 system=etcd port pid options=()
    if [ "$target" = http ]; then system=agent port=$(http_port "$2"); else port=$(etcd_port "$2"); fi
    shift 2
    for pid in $(pids_of $system); do options+=(--pid "$pid"); done
    [ "$scheme" = http ] || options+=(--ca "$ca" --token-file "$work/$side$system.token")
    "$here/kv-load" --target "$target" --port "$port" "${options[@]}" "$@"
}

in_turn() { # ROUND ITEM...: prints the items, beginning with another one in each round, so that none gains from its position
    local first=$((2 + $1 % ($# - 1)))
    echo "${@:first}" "${@:2:first-2}"
}

cpu_micros() { awk -v hertz="$(getconf CLK_TCK)" '{ printf "%.0f", ($14 + $15) * 1e6 / hertz }' "/proc/$1/stat"; } # PID

print_load_average() { awk '{ printf "load average at the end: %s on %d CPUs\n", $1, n }' n="$(nproc)" /proc/loadavg; }
