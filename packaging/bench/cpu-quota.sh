# With $cpu_percent, limits each member to that share of one CPU, so that a busy member cannot slow down its neighbors.
# Requires root and the cpu controller of cgroup v1 or v2.
# shellcheck shell=bash
cpu_groups=/sys/fs/cgroup/cpu/raftkv-bench-$$
[ ! -f /sys/fs/cgroup/cgroup.controllers ] || cpu_groups=/sys/fs/cgroup/raftkv-bench-$$

exec_member() { # NAME COMMAND...: replaces the calling subshell
    # With the default period of 100 ms, a throttled member would pause for many round trips.
    local group=$cpu_groups-$1 period_micros=10000
    if [ "${cpu_percent:-}" ]; then
        mkdir -p "$group"
        if [ -f "$group/cpu.max" ]; then
            echo "$((period_micros * cpu_percent / 100)) $period_micros" >"$group/cpu.max"
        else
            echo $period_micros >"$group/cpu.cfs_period_us"
            echo $((period_micros * cpu_percent / 100)) >"$group/cpu.cfs_quota_us"
        fi
        echo $BASHPID >"$group/cgroup.procs"
    fi
    exec "${@:2}"
}

remove_cpu_quotas() { [ -z "${cpu_percent:-}" ] || rmdir "$cpu_groups"-*; }
