# shellcheck shell=sh
# Prints one fact per line. Arguments: DATA_DIRECTORY UNIT HOST_NAMES [PORT...]
# Omits anything that is unavailable or that this user cannot read. Ownership is checked only for the agent's own files.
# I/O errors count only for the data directory's disk, because even an empty floppy drive reports some.
. ./default-config.sh
. ./unmounted-volume.sh
data=$1 unit=$2 names=$3
shift 3
uptime=$(cut -d . -f 1 /proc/uptime)
echo "uptime=$uptime"
awk -v processors="$(nproc)" '{ printf "load=%d\nload15=%d\n", $1 / processors, $3 / processors }' /proc/loadavg
properties=Id,User,LoadState,UnitFileState,MemoryMax,LimitNOFILE,TasksMax,NRestarts,ActiveEnterTimestampMonotonic
systemctl show --property="$properties" "$unit" 2>/dev/null
agent=$(systemctl show --property=MainPID --value "$unit" 2>/dev/null)
! grep -qs '/libjvm\.so.* (deleted)$' "/proc/$agent/maps" || echo java_updated=yes
# The lookups run in parallel. Their timeout allows for one unresponsive name server, which the resolver skips after 5 s.
for name in $names; do
    {
        timeout 7 getent ahosts "$name" >/dev/null 2>&1
        case $? in 2 | 124) echo "$name" ;; esac
    } &
done | sort | paste -sd ' ' | sed -n 's/^./unresolved=&/p'
for port in "$@"; do
    ss -Hltnp "sport = :$port" 2>/dev/null |
        sed -n "s/.*users:((\"\([^\"]*\)\",pid=\([0-9]*\).*/listener=$port \2 \1/p"
done | head -n 1 | while read -r port pid name; do
    echo "$port $pid $name"
    other=$(ps -o unit= -p "$pid" 2>/dev/null)
    [ "$(systemctl show --property=MainPID --value "$other" 2>/dev/null)" != "$pid" ] || echo "listener_unit=$other"
done
! has_default_config "$unit" || echo default_config=yes
[ -e "$data/raft" ] || { [ -e "$data" ] && [ ! -x "$data" ]; } || [ ! -x "${data%/*}" ] || echo "no_member_data=$data"
[ ! -e "$data/joining" ] || echo joining=yes
! grep -Eqs '"raft_enabled" *: *false' "$data/raft/identity" || echo standalone_data=yes
[ -e "$data" ] || exit 0
df --output=ipcent,target "$data" | sed -n 's/^ *\([0-9]*\)% */inodes=\1\nmount=/p'
echo "free=$(df -B1 --output=avail "$data" | tr -dc 0-9)"
# du cannot find a deleted file that is still open. Report the largest, if it has a tenth of the used space.
find /proc/[0-9]*/fd -lname '* (deleted)' -exec stat -L -c '%d %b %n' {} + 2>/dev/null | sort -rnk 2 |
    awk -F '[ /]' -v disk="$(stat -L -c %d "$data")" -v used="$(df -B512 --output=used "$data" | tr -dc 0-9)" '
        $1 == disk && $2 * 10 > used { print "deleted_blocks=" $2; print "deleted_by=" $5; exit }'
# If the disk is filling up, list set-aside directories, oldest first, with age (s) and size (KiB).
[ "$(df --output=pcent "$data" | tr -dc 0-9)" -lt 80 ] ||
    for old in "$data".backup.* "$data".removed.* "$data".aborted-* \
        "$data"/set-aside/*.backup.* "$data"/set-aside/*.removed.* "$data"/set-aside/*.aborted-*; do
        [ ! -d "$old" ] || echo "$(($(date +%s) - $(stat -c %Z "$old"))) $(du -sk "$old" | cut -f 1) $old"
    done | sort -rn | awk '{ print "old" NR "=" $0 }'
disk=$(df --output=source "$data" | tail -n 1)
disks=$({ basename "$disk"; lsblk -nrso NAME "$disk" 2>/dev/null; } | paste -sd '|')
dmesg 2>/dev/null | awk -v now="$uptime" -v disks="[ (]($disks)[,) ]" -F '[][]' '
    /I.O error|critical .* error|EXT4-fs error|XFS .*[Ee]rror/ && $3 ~ disks && now - $2 < 86400 {
        age = now - $2
        line = $3
    }
    END { if (line) printf "disk_error_age=%d\ndisk_error=%s\n", age, line }'
user=$(systemctl show --property=User --value "$unit" 2>/dev/null)
[ -z "$user" ] || {
    find -L "$data" -maxdepth 0 ! -user "$user"
    find -L "$data"/*.wal "$data"/raft "$data"/snapshots "$data"/published "$data"/state "$data"/joining \
        "$data"/audit "$data"/LOCK ! -user "$user"
} 2>/dev/null | head -n 1 | while read -r file; do
    echo "foreign=$file"
    stat -L -c owner=%U "$file"
done
