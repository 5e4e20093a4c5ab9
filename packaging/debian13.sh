# Unpacks packages of Debian 13, without their dependencies and without changing the system's apt configuration.
# shellcheck shell=bash
unpack_debian13() ( # unpack_debian13 DIRECTORY PACKAGE...
    mkdir -p "$1" && target=$(CDPATH='' cd "$1" && pwd) && staging=$(mktemp -d) && CDPATH='' cd "$staging" || exit
    trap 'rm -rf "$staging"' EXIT
    mkdir lists
    echo 'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian trixie main' >sources.list
    apt=(apt-get -qq -o "Dir::Etc::SourceList=$staging/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::Cache=$staging"
        -o "Dir::State::Lists=$staging/lists" -o "APT::Sandbox::User=$(id -un)" -o Acquire::Languages=none)
    "${apt[@]}" update && "${apt[@]}" download "${@:2}" || exit
    for package in *.deb; do dpkg -x "$package" "$target" || exit; done
)
