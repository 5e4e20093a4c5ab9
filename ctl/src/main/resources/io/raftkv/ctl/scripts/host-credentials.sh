# shellcheck shell=sh
# Lists and deletes the credentials on a node's host. Arguments: CONFIG_DIRECTORY UNIT FUNCTION [KEY_FILE...]
set -eu
config=$1 unit=$2; shift 2
secret='^[#[:blank:]]*(export |Environment=.*)?RAFTKV_(AUTH__)?(JWT_SECRET|CLUSTER_TOKEN)(_ALSO)?[[:blank:]]*=.{16}'
secret=$secret'|^[[:blank:]]+(jwt_secret|cluster_token)(_also)?:[^$]{16,}$'
search() { # search PATTERN [FILE...]: skips binary files, because a WAL may contain any text
    pattern=$1; shift
    for path in "$config"/* "$config"/tls/* "/etc/systemd/system/$unit".service* "$@"; do
        [ ! -e "$path" ] || grep -rlIE -- "$pattern" "$path" || [ $? = 1 ]
    done
}
keys() { search 'PRIVATE KEY' "$@"; }
secrets() {
    search "$secret"
    for kept in /var/lib/raftkvctl/*/; do # an upgrade keeps a manual installation with its unit
        if grep -qsx tree "$kept/kind" && tar -xzOf "$kept/package" etc 2>/dev/null | grep -qE "$secret"; then echo "$kept"; fi
    done
}
others() { # prints the files that hold or name a secret that delete leaves
    setting='^[^#]*(JWT_SECRET_FILE|jwt_secret|cluster_token)'
    search "$setting" | while read -r file; do
        if grep -vE "$secret" "$file" | grep -qE "$setting"; then echo "$file"; fi
    done
}
delete() {
    for file; do target=$(readlink -f -- "$file"); rm -f -- "$target" "$file"; sync -- "${target%/*}" "${file%/*}"; done
    secrets | sort -u | while read -r file; do
        file=$(readlink -f -- "$file")
        if [ -d "$file" ]; then rm -r -- "$file"; else sed -i -E "/$secret/d" "$file"; sync -- "$file"; fi
        sync -- "${file%/*}"
    done
}
"$@"
