# shellcheck shell=sh
# Opens and closes a connection to each address. Arguments: HOST:PORT...
# A refused connection means that the host is reachable and the port is free.
for target; do
    host=${target%:*}
    host=${host#[}
    said=$(timeout 3 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "${host%]}" "${target##*:}" 2>&1)
    case $?/$said in
        0/*) echo "$target OPEN" ;;
        124/*) echo "$target SILENT" ;;
        *refused*) echo "$target REFUSED" ;;
        *"not known"* | *resolution* | *"No address"*) echo "$target UNKNOWN" ;;
        *) echo "$target UNREACHABLE" ;;
    esac
done
