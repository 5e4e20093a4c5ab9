# shellcheck shell=sh
# Kills a process tree at the end of input, or with exit status 3 at the deadline. Argument: MARK
# Each input line holds the leader's PID and a deadline, as system uptime in hundredths of a second. The deadline is
# absolute because a line may be written late. read has no timeout in dash, so a timer writes "tick" to the same pipe.
# The timer does not hold the write end while it sleeps, so it cannot mask the exit of raftkvctl.
. ./process-tree.sh
trap '' INT TERM HUP PIPE
mark=$1
look() {
    read -r now _ </proc/uptime
    left=$((limit - ${now%.*} * 100 - 1${now#*.} + 100))
    [ "$left" -gt 0 ] || exit 3
    pause=1
    [ "$left" -ge 100 ] || pause=0.$((left / 10))$((left % 10))
    { sleep "$pause"; echo tick >/proc/self/fd/3; } >/dev/null &
}
exec 3<&0
read -r leader limit || exit 0
trap 'kill_members; trap "" USR1; kill -USR1 0' EXIT
look
echo go
while read -r first second; do
    if [ "$first" = tick ]; then look; else limit=$second; fi
done
exit 0
