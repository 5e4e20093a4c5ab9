# shellcheck shell=sh
# Stores standard input and deletes the oldest records. Further arguments: FILE SIZE_BYTES RECORDS_MAX
# The size check detects a connection that was lost during the upload.
. ./operation-records.sh
lock
cat >next
[ "$(stat -c %s next)" = "$2" ]
sync next
mv -fT next "$1"
# shellcheck disable=SC2010 # a glob cannot sort by time, and only hexadecimal names pass the filter
ls -t | grep '^[0-9a-f]*[.]json$' | tail -n "+$(($3 + 1))" | xargs rm -f
sync . ..
