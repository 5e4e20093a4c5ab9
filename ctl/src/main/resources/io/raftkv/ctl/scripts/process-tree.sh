# shellcheck shell=sh
# Functions that require $leader and $mark. Zombies are excluded. The kill is repeated because members may fork
# concurrently. The -F option is avoided because BusyBox grep would then stop after the first variable.
find_members() {
    members=
    for file in $(grep -lsE "[)] [^ZX] [0-9]+ [0-9]+ ${leader:?} [^)]*\$" /proc/[0-9]*/stat
            grep -ls -e "${mark:?}" /proc/[0-9]*/environ); do
        file=${file#/proc/}
        case "$members " in
            *" ${file%/*} "*) ;;
            *) members="$members ${file%/*}" ;;
        esac
    done
}
kill_members() {
    kill -KILL "-$leader"
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        find_members
        [ -n "$members" ] || break
        kill -KILL $members
    done
}
