# shellcheck shell=sh
# Exits with 66 if the path $1 does not exist. Uses stat, because test -e is also false if permission is denied. The
# error is matched on the host, in the C locale, so that messages from a shell or sudo cannot be mistaken for it.
LC_ALL=C; export LC_ALL
problem=$(stat -- "$1" 2>&1 >/dev/null) && exit 0
case $problem in *": No such file or directory") exit 66 ;; esac
echo "$problem" >&2
exit 1
