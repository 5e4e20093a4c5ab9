# shellcheck shell=sh
# Manages the agent installed on a host. Requires GNU tools. Arguments: UNIT FUNCTION [ARGUMENT...]
set -eu
umask 077
export LC_ALL=C
home=/var/lib/raftkvctl
agent=/usr/lib/raftkv-agent
single=/usr/local/bin/kvstore
unit=$1
shift
fail() { echo "$1" >&2; exit 1; }
refuse() { printf '%s\n' "$1" "$2" >&2; exit 65; }

# Detects the installed binary from the service's unit. With the packaged unit, a single-file binary takes precedence.
starts() {
    systemctl show --property=ExecStart --value "$unit" | sed -n 's/^{ path=\([^ ;]*\).*/\1/p' | head -n 1
}
is_single() {
    case $(starts) in
        "$single") ;;
        */start-service | '') [ -f "$single" ] && [ ! -L "$single" ] && [ -x "$single" ] ;;
        *) false ;;
    esac
}
is_deb() { command -v dpkg-query >/dev/null &&
    case $(dpkg-query -W -f '${db:Status-Status}' raftkv-agent 2>/dev/null) in
        '' | not-installed | config-files) return 1 ;;
    esac; }
# Detects a partly installed package, for example after a host crash during installation.
is_half_a_deb() { command -v dpkg-query >/dev/null &&
    case $(dpkg-query -W -f '${db:Status-Status}' raftkv-agent 2>/dev/null) in
        half-* | unpacked) ;;
        *) return 1 ;;
    esac; }
is_rpm() { command -v rpm >/dev/null && rpm -q raftkv-agent >/dev/null 2>&1; }

# Prints a hash of the code, which distinguishes two builds of one version. For deb and rpm, appends a
# hash of the remaining package contents, which can change independently.
mark_of() { # mark_of DIRECTORY KIND [PACKAGE]: for the installation under DIRECTORY
    if [ -d "$1$agent/lib" ]; then code=$(cat "$1$agent"/lib/*.jar | digest); else code=$(digest <"$1$single"); fi
    case $2 in
        deb | rpm) echo "$code-$("rest_of_$2" "$1" "${3:-}" | digest)" ;;
        *) echo "$code" ;;
    esac
}
digest() { sha256sum | cut -c1-16; }
rest_of_deb() {
    if [ -n "$2" ]; then dpkg-deb -f "$2" Version; else dpkg-query -W -f '${Version}\n' raftkv-agent; fi
    cat "$1$agent"/bin/* "$1$agent"/etc/* "$1$agent/setup" "$1"/usr/lib/systemd/system/raftkv.service \
        "$1"/usr/lib/tmpfiles.d/raftkv.conf 2>/dev/null || :
}
rest_of_rpm() {
    if [ -n "$2" ]; then rpm -qp --nosignature --qf '%{SHA1HEADER}' "$2"
    else rpm -q --qf '%{SHA1HEADER}' raftkv-agent
    fi
}
installed() {
    if is_single; then digest <"$single"
    elif is_half_a_deb || [ ! -x "$agent/bin/raftkv-agent" ]; then :
    elif is_deb; then mark_of "" deb
    elif is_rpm; then mark_of "" rpm
    else mark_of "" tree
    fi
}
previous() {
    before=$(cat "$home/previous" 2>/dev/null) || return 0
    [ "$(installed)" = "$before" ] || [ ! -d "$home/$before" ] || echo "$before"
}

preflight() { # preflight KIND NAME: runs before the upload
    require_fitting "$1" "$2"
    [ "$1" = deb ] || require_programs "$1" "$2" # apt installs a .deb's dependencies
    mkdir -p "$home"
}
require_programs() { # require_programs KIND NAME
    for tool in tar gzip; do
        command -v $tool >/dev/null || refuse "$tool is not installed, but is needed to unpack $2" \
            "install it on the host, then try again: sudo dnf install $tool"
    done
    has_java || { [ "$1" = rpm ] && command -v dnf >/dev/null; } ||
        refuse "Java 17 or later is not installed" "install it on the host, then try again"
}
has_java() { # searches the same places as the agent's launcher
    for java in java /usr/lib/jvm/*/bin/java; do
        ! is_supported_java "$java" || return 0
    done
    java_home=$(as_service "" printenv JAVA_HOME) && is_supported_java "$java_home/bin/java"
}
is_supported_java() { # is_supported_java PROGRAM: Java 8 reports version 1.8
    major=$("$1" -version 2>&1 </dev/null | sed -n 's/^[a-z]* version "\([0-9]*\).*/\1/p')
    [ "${major:-0}" -ge 17 ]
}
unpack() { # unpack KIND PACKAGE DIRECTORY
    case $1 in
        deb) dpkg-deb -x "$2" "$3" ;;
        rpm) rpm2archive - <"$2" | tar -xz -C "$3" ;; # with a path, some versions write to a file
        tree) tar -xzf "$2" -C "$3" ;;
        file) install -D -m 755 "$2" "$3$single" ;;
    esac
}
take_in() { # take_in KIND NAME: prints the checksum of the uploaded package
    rm -rf "$home/part"
    mkdir -p "$home/part/tree"
    problems=$(unpack "$1" "$home/incoming" "$home/part/tree" 2>&1) || {
        echo "$problems" >&2 # the caller detects a full disk from this message
        refuse "$2 cannot be unpacked: $(echo "$problems" | head -n 1)" \
            "the package may be corrupt: download it again"
    }
    [ -d "$home/part/tree$agent/lib" ] || [ -e "$home/part/tree$single" ] ||
        refuse "$2 does not contain raftkv-agent" "use the raftkv-agent package"
    case $(uname -m)/$(echo "$home/part/tree$agent"/native/*) in
        x86_64/*aarch64* | aarch64/*linux64*)
            refuse "$2 was not built for $(uname -m)" "use the package for $(uname -m)" ;;
    esac
    require_space "$home/part/tree"
    echo "$1" >"$home/part/kind"
    mv "$home/incoming" "$home/part/package"
    settle "$(mark_of "$home/part/tree" "$1" "$home/part/package")"
}
require_fitting() { # require_fitting KIND NAME: checks that the service would run this kind of package
    now=$(starts)
    case $1/$now in
        deb/*)
            [ -s /var/lib/dpkg/status ] ||
                refuse "$2 is a .deb, but the host is not Debian-based" "use the .rpm"
            ! is_rpm || refuse "$2 is a .deb, but the agent was installed from an .rpm" "use the .rpm" ;;
        rpm/*)
            ! is_deb || refuse "$2 is an .rpm, but the agent was installed from a .deb" "use the .deb"
            is_rpm || [ ! -s /var/lib/dpkg/status ] ||
                refuse "$2 is an .rpm, but the host is Debian-based" "use the .deb" ;;
        file/"$single" | file/*/start-service) ;;
        tree/"$single" | file/?*)
            refuse "its service '$unit' starts $now, which $2 would not replace" \
                "use a .deb or .rpm package, or the format that is currently installed" ;;
    esac
}
require_space() { # require_space TREE
    needs=$(du -sk "$1" | cut -f1)
    free=$(df -Pk /usr | awk 'NR == 2 { print $4 }')
    [ "$free" -gt "$((needs * 3 / 2))" ] ||
        refuse "/usr has only $((free / 1024)) MiB left for the agent" "free up disk space: df -h /usr"
}
settle() { # settle CHECKSUM
    sync -f "$home"
    rm -rf "${home:?}/$1"
    mv -T "$home/part" "$home/$1"
    sync -f "$home"
    echo "$1"
}

# Saves the installed package, because package managers do not keep what they replace. A .deb can be rebuilt from the
# installed files, but an .rpm must be found on the host.
keep() {
    mark=$(installed)
    [ -n "$mark" ] && [ ! -d "$home/$mark" ] || return 0
    rm -rf "$home/part"
    mkdir -p "$home/part"
    if is_single; then kind='file' && cp "$single" "$home/part/package"
    elif is_deb; then kind=deb && make_deb "$home/part"
    elif is_rpm; then kind=rpm && find_rpm "$home/part/package"
    else kind=tree && keep_tree "$home/part/package"
    fi
    echo $kind >"$home/part/kind"
    settle "$mark" >/dev/null
}
make_deb() {
    tree=$1/deb
    mkdir -m 755 "$tree" "$tree/DEBIAN"
    # Some listed files may be missing, because minimal systems omit documentation.
    dpkg-query -L raftkv-agent | while read -r path; do
        if [ -L "$path" ] || [ -f "$path" ]; then cp -a --parents "$path" "$tree"
        elif [ "$path" != /. ] && [ -d "$path" ]; then install -d -m "$(stat -c %a "$path")" "$tree$path"
        fi
    done
    for script in /var/lib/dpkg/info/raftkv-agent.*; do
        case $script in
            *.list | *.md5sums) ;;
            *) cp -a "$script" "$tree/DEBIAN/${script##*/raftkv-agent.}" ;;
        esac
    done
    dpkg-query -s raftkv-agent | awk '/^[^ ]/ { skip = /^(Status|Conffiles|Config-Version):/ } !skip' \
        >"$tree/DEBIAN/control"
    dpkg-deb --root-owner-group -Zgzip -z1 -b "$tree" "$1/package" >/dev/null
    rm -rf "$tree"
}
find_rpm() {
    # Include the header hash, because two builds of one version have the same name.
    identity='%{NEVRA} %{SHA1HEADER}'
    is=$(rpm -q --qf "$identity" raftkv-agent)
    find /var/cache/dnf /var/cache/yum /var/cache/zypp /var/cache/PackageKit "$home" \
        -type f \( -name 'raftkv-agent*.rpm' -o -name package \) 2>/dev/null | while read -r file; do
        [ "$(rpm -qp --qf "$identity" "$file" 2>/dev/null)" != "$is" ] || { cp "$file" "$1"; break; }
    done
    [ -e "$1" ] || refuse "rollback would be impossible: the installed ${is% *}.rpm is not on this host" \
        "copy that file to $home on the host, then try again"
}
keep_tree() {
    set -- "$1" usr/lib/raftkv-agent
    for path in usr/bin/raftkv-agent etc/systemd/system/raftkv.service; do
        [ ! -e "/$path" ] || set -- "$@" "$path"
    done
    package=$1
    shift
    tar -cf - -C / "$@" | gzip -1 >"$package"
}

. ./as-service.sh
complaints() { # complaints PROGRAM FILE [USER]: prints the configuration errors in FILE
    problems=$(as_service "${3:-}" "$1" --config "$2" --validate 2>&1 >/dev/null) ||
        echo "${problems:-no error message}" | sed 's/^raftkv-agent: //'
}
program() { if is_single; then echo "$single"; else echo "$agent/bin/raftkv-agent"; fi; }
validate() { # validate FILE
    # Run as the service user, which may be unable to read a key that root can read.
    complaints "$(program)" "$1" "$(systemctl show --property=User --value "$unit")"
}
settings() { as_service "" "$(program)" --config "$1" --settings 2>/dev/null || :; }
configuration() {
    systemctl show --property=ExecStart --value "$unit" | sed -n 's/.* --config[ =]\([^ ;]*\).*/\1/p' | head -n 1
}
sign_token() { # sign_token NAME TTL
    as_service "" "$(program)" token --config "$(configuration)" --role admin --expires "$2" -- "$1"
}
examine() { # examine CHECKSUM
    [ -d "$home/$1" ] || fail "no package with checksum $1 was copied to this host"
    tree=$home/$1/tree
    [ -d "$tree" ] || { mkdir -p "$tree" && unpack "$(cat "$home/$1/kind")" "$home/$1/package" "$tree"; }
    program=$tree$agent/bin/raftkv-agent
    [ -e "$program" ] || program=$tree$single
    "$program" --formats </dev/null
    if [ -e "$(configuration)" ]; then
        complaints "$program" "$(configuration)"
        # Only root can run the unpacked program. The installed one finds the files that only root can read.
        denied=$(validate "$(configuration)")
        [ -z "$denied" ] || [ -n "$(complaints "$(program)" "$(configuration)")" ] || echo "$denied"
    fi
    rm -rf "$tree"
}

# Package managers cannot run concurrently. Prints the PID of a process that holds one of their locks.
busy() {
    for lock in /var/lib/dpkg/lock-frontend /var/lib/dpkg/lock /var/lib/rpm/.rpm.lock; do
        [ ! -e "$lock" ] || awk -v inode="$(stat -c %i "$lock")" \
            '$2 == "POSIX" && split($6, file, ":") && file[3] == inode { print $5 }' /proc/locks
    done | head -n 1
}
await_turn() { # await_turn CHECKSUM SECONDS
    [ "$(cat "$home/$1/kind")" = file ] || while pid=$(busy) && [ -n "$pid" ]; do
        waited=$((${waited:-0} + 1))
        [ "$waited" -le "$2" ] ||
            refuse "$(cat "/proc/$pid/comm") (process $pid) has been installing packages for minutes" \
                "wait until it is done, then: raftkvctl op resume"
        sleep 1
    done
}
exceptions() { # exceptions CHECKSUM: prints the installation's side effects on the host
    case $(cat "$home/$1/kind") in
        deb) [ -z "$(apt-mark showhold raftkv-agent 2>/dev/null)" ] ||
            echo "the hold on raftkv-agent is lifted for this change and restored afterward" ;;
        rpm) echo "rpm does not check the package's signature; its SHA-256 was checked after the copy"
            has_java || echo "dnf installs Java, because the host has no Java 17 or later" ;;
    esac
}
install_agent() { # install_agent CHECKSUM
    now=$(installed)
    if [ "$now" != "$1" ]; then
        [ -d "$home/$1" ] || fail "no package with checksum $1 was copied to this host"
        # Record the rollback target, unless this installation is itself a rollback.
        [ -z "$now" ] || [ "$(cat "$home/previous" 2>/dev/null)" = "$1" ] || echo "$now" >"$home/previous"
        kind=$(cat "$home/$1/kind")
        [ "$kind" != rpm ] || has_java || install_java
        [ "$kind" = file ] || ! is_single || rm "$single"
        # set -e has no effect in these functions, because their status is tested.
        "install_$kind" "$home/$1" >"$home/log" 2>&1 </dev/null || {
            tail -n 5 "$home/log" >&2
            fail "the installation failed: $(grep -E '^(E|dpkg|error|rpm):' "$home/log" | head -n 1)"
        }
        ! command -v systemctl >/dev/null || systemctl daemon-reload
    fi
    sync -f "$agent" 2>/dev/null || sync
}
install_deb() {
    cp "$1/package" "$home/raftkv-agent.deb"
    export DEBIAN_FRONTEND=noninteractive
    case $(dpkg-query -W -f '${db:Status-Status}' raftkv-agent 2>/dev/null) in
        half-* | unpacked) dpkg --force-confdef --force-confold --configure raftkv-agent || : ;;
    esac
    status=0
    if command -v apt-get >/dev/null; then # apt-get installs dependencies and waits for the lock
        # A hold is meant to block unattended upgrades, so override it and restore it afterward.
        held=$(apt-mark showhold raftkv-agent)
        apt-get install --yes --reinstall --allow-downgrades --no-install-recommends \
            --allow-change-held-packages -o DPkg::Lock::Timeout=300 -o APT::Sandbox::User=root \
            -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold \
            "$home/raftkv-agent.deb" || status=$?
        [ -z "$held" ] || apt-mark hold raftkv-agent
    else
        dpkg --force-confdef --force-confold --install "$home/raftkv-agent.deb" || status=$?
    fi
    rm "$home/raftkv-agent.deb"
    return $status
}
install_java() {
    for wanted in java-25-headless '(java-21-headless or java-17-headless)'; do
        ! dnf install --assumeyes "$wanted" >"$home/log" 2>&1 </dev/null || return 0
    done
    refuse "dnf could not install Java 17 or later: $(tail -n 1 "$home/log")" \
        "install Java on the host, then: raftkvctl op resume"
}
install_rpm() {
    # Java is the only dependency, and may have been installed without the package manager.
    # Some systems reject unsigned packages. The checksum was received over SSH instead.
    rpm --upgrade --oldpackage --replacepkgs --nodeps --nosignature "$1/package"
}
install_file() {
    install -D -m 755 "$1/package" "$single.new" || { rm -f "$single.new"; return 1; }
    mv -T "$single.new" "$single"
}
install_tree() {
    if is_deb; then dpkg --remove raftkv-agent; elif is_rpm; then rpm --erase raftkv-agent; fi
    rm -rf "$agent"
    tar -xzf "$1/package" -C / || return
    chmod 755 "$agent"
    [ -e /usr/bin/raftkv-agent ] || ln -s ../lib/raftkv-agent/bin/raftkv-agent /usr/bin/raftkv-agent
}
remove_agent() {
    if is_single; then rm "$single"; fi
    if is_deb; then DEBIAN_FRONTEND=noninteractive dpkg --remove raftkv-agent >/dev/null </dev/null
    elif is_rpm; then rpm --erase raftkv-agent >/dev/null
    else rm -rf "$agent" /usr/bin/raftkv-agent
    fi
}
tidy() {
    now=$(installed)
    before=$(previous)
    for kept in "$home"/*/; do
        case ${kept%/} in
            "$home/$now" | "$home/$before") ;;
            *) rm -rf "$kept" ;;
        esac
    done
    rm -f "$home/incoming"
}

"$@"
