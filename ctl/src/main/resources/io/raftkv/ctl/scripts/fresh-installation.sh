# shellcheck shell=sh
# Prints "fresh" if the agent has the default configuration and no Raft data. Arguments: UNIT DATA_DIRECTORY
. ./default-config.sh
if [ ! -e "$2/raft" ] && has_default_config "$1" &&
    ! grep -qs '^[^#]*RAFTKV_STORAGE__DATA_DIR' /etc/raftkv/raftkv.env /etc/systemd/system/raftkv.service.d/*
then
    echo fresh
fi
