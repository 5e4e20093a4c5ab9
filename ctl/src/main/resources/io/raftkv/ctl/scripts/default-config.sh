# shellcheck shell=sh
# Defines a function that succeeds if the given unit would run with the package's default configuration.
has_default_config() {
    systemctl show --property=FragmentPath --value "$1" 2>/dev/null | grep -q '/lib/systemd/system/raftkv.service$' &&
        cmp -s /etc/raftkv/config.yaml /usr/lib/raftkv-agent/etc/config.yaml &&
        ! grep -Eqs '^([^#]*RAFTKV_RAFT__|EnvironmentFile=|ExecStart=)' /etc/raftkv/raftkv.env \
            /etc/systemd/system/raftkv.service.d/*
}
