# shellcheck shell=sh
# Replaces a file with standard input. Arguments: PATH MODE SHA256 OWNER, which may be empty
# A broken connection looks like end of file on the host, so only the hash detects truncation.
set -eu
umask 077
part=$(mktemp -- "$1.XXXXXX")
trap 'rm -f -- "$part"' EXIT
trap 'exit 1' HUP INT TERM
cat >"$part"
case $(sha256sum <"$part") in
    "$3 "*) ;;
    *) echo 'the file was not copied completely' >&2; exit 74 ;;
esac
[ -z "$4" ] || chown -- "$4" "$part"
chmod -- "$2" "$part"
sync -- "$part"
mv -fT -- "$part" "$1"
sync -- "$(dirname -- "$1")"
