# shellcheck shell=sh
# Lists or signals a process tree. Arguments: LEADER MARK ACTION SIGNAL, which only "forward" uses
trap '' INT TERM HUP; leader=$1 mark=$2
. ./process-tree.sh
case $3 in
    list) find_members; echo $members ;;
    forward) kill "-$4" "-$leader" || kill "-$4" "$leader"; kill -CONT "-$leader" ;;
    terminate) find_members; kill -TERM $members; kill -CONT $members ;;
    kill) kill_members ;;
esac
exit 0
