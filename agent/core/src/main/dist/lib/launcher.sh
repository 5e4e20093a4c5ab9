# shellcheck shell=sh disable=SC2034,SC2154,SC3013
# Functions for the launchers of raftkv-agent and raftkvctl. Set $program and $dist before sourcing this file.
# Results are returned in variables, because each subshell adds about 1% to the run time of a short command.

# Arguments and file names are UTF-8 in every locale. Under systemd, cron or ssh, the caller's locale may be unset or
# missing, and Java would replace all non-ASCII characters. LANGUAGE would override LC_ALL and translate error messages.
export LC_ALL=C.UTF-8 LANGUAGE=C

# Java ignores TMPDIR. An unusable value, such as another user's directory after su, falls back to /tmp.
temporary_directory=/tmp
[ ! -d "${TMPDIR:-}" ] || [ ! -w "$TMPDIR" ] || temporary_directory=$TMPDIR
# The command line would override the property in these variables.
case "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
    *-Djava.io.tmpdir=*) tmpdir_option= ;;
    *) tmpdir_option=-Djava.io.tmpdir=$temporary_directory ;;
esac

# systemd and cron keep a comment after a value. Java would take it for the name of a class.
case " ${JAVA_OPTS:-}" in
    *' #'*)
        echo "$program: JAVA_OPTS contains a comment: put the comment on a line of its own" >&2
        exit 1
        ;;
esac

colors=
[ "${TERM:-}" != dumb ] || colors=-Dpicocli.ansi=false

# Sets $major to the major version in a JVM's release file, which is 1 for Java 8, and $runtime to the JVM's directory.
# $major is empty if the version is unknown.
inspect_java() { # PATH
    major='' runtime=${1%/bin/java}
    for installed in /usr/lib/jvm/*/bin/java; do
        [ ! "$1" -ef "$installed" ] || runtime=${installed%/bin/java}
    done
    if [ -h "$runtime/bin/java" ] || [ ! -r "$runtime/release" ]; then
        runtime=$(readlink -f "$1") || return 0
        runtime=${runtime%/bin/java}
    fi
    [ -r "$runtime/release" ] || runtime=${runtime%/jre}
    [ ! -r "$runtime/release" ] || while read -r line; do
        case $line in
            'JAVA_VERSION="'*)
                line=${line#*\"}
                major=${line%%[!0-9]*}
                break
                ;;
        esac
    done <"$runtime/release"
}

# Sets $java, $java_home and $version, or exits. Many systems default to an old Java and have a newer one in /usr/lib/jvm.
# The newer Java replaces an old JAVA_HOME only if the argument is not empty.
find_java() { # OVERRIDE-JAVA-HOME
    java=${JAVA_HOME:+$JAVA_HOME/bin/java}
    [ -n "$java" ] || java=$(command -v java) || :
    inspect_java "$java"
    version=$major java_home=$runtime
    if { [ -z "${JAVA_HOME:-}" ] || [ -n "$1" ]; } && { [ -z "$java" ] || [ "${version:-17}" -lt 17 ]; }; then
        for other in /usr/lib/jvm/*/bin/java; do
            inspect_java "$other"
            [ "${major:-0}" -lt 17 ] || java=$other version=$major java_home=$runtime
        done
    fi
    if [ -n "${JAVA_HOME:-}" ] && ! command -v "$java" >/dev/null 2>&1; then
        echo "$program: JAVA_HOME is '$JAVA_HOME', which has no executable bin/java: correct JAVA_HOME, or unset it" >&2
        exit 1
    fi
    if ! command -v "$java" >/dev/null 2>&1; then
        echo "$program: no Java found: install a Java runtime, version 17 or later, or set JAVA_HOME" >&2
        exit 1
    fi
    if [ "${version:-17}" -lt 17 ]; then
        echo "$program: $java is too old: install Java 17 or later, or set JAVA_HOME" >&2
        exit 1
    fi

    # Java 22 and later warn without this option. With it, earlier versions would not load their modules from the archive.
    native_access=
    [ "${version:-22}" -lt 22 ] || native_access=--enable-native-access=ALL-UNNAMED
}

# Sets $classpath. The order is the same in every locale, because a class cache is valid for exactly one class path.
find_jars() {
    classpath=
    for jar in "$dist"/lib/*.jar; do
        classpath=$classpath${classpath:+:}$jar
    done
}

# Sets $class_archive and $aot_cache to the files that class-archive creates, whether or not they exist. $aot_cache is empty
# before Java 25. $cache_logs_off has the -Xlog selectors that silence the JVM's warnings about an unusable cache.
find_caches() {
    class_archive=$dist/lib/$program.jsa aot_cache='' cache_logs_off='cds*=off'
    [ "${version:-0}" -ge 25 ] || return 0
    # Up to 25.0.3, the JVM uses an AOT cache even if the jars have changed (JDK-8377932), and would run the old code. The
    # name therefore identifies the JVM and the jars. Packaged jars have fixed timestamps, so RaftKV's own jars are read.
    checksum=$({
        stat -L -c '%s %Y' "$java_home/lib/modules" || :
        stat -L -c '%n %s %Y' "$dist"/lib/*.jar || :
        cat "$dist"/lib/raftkv-*.jar
    } 2>/dev/null | cksum)
    aot_cache=$dist/lib/$program-${checksum%% *}.aot cache_logs_off='cds*=off,aot*=off'
}

# Checks whether JVM options configure a class cache. The JVM refuses to start if they are combined with an AOT cache.
configures_cache() { # OPTIONS
    case $1 in
        *-Xshare* | *-XX:Shared* | *SharedArchive* | *-XX:AOT* | *DumpLoadedClassList* | *-XX:ArchiveClasses*) ;;
        *) return 1 ;;
    esac
}

# Checks whether JVM options select a garbage collector. The JVM refuses to start with two collectors.
selects_collector() { # OPTIONS
    case "$1 " in
        *-XX:+Use*GC[[:space:]]*) ;;
        *) return 1 ;;
    esac
}
