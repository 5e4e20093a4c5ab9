# fish completion for raftkvctl. Printed by: raftkvctl completion fish
# Sets __raftkvctl_matches. Fails if fish should complete file names instead.
function __raftkvctl_match
    set -l typed
    set -l name
    set -l value
    # The "x" makes a word of an empty token. Unlike "commandline -o", "read" does not split a word at its newlines.
    set -l head (commandline -pc | string collect)
    printf %sx "$head" | read -lzat before
    string match -qr -- '(?s)^(?<typed>.*)x\z' $before[-1]
    set -e before[1 -1]
    set -l kind ''
    set -l option ''
    if string match -q -- '-*' "$typed"; and not contains -- -- $before
        if string match -qr -- '(?s)^(?<name>--[^=]*)=(?<value>.*)' $typed
            set -a before $name
            set option $name=
            set typed "$value"
        else
            set kind --
        end
    end
    set -l place (string escape -- $before $kind | string join ' ')
    if test "$place" != "$__raftkvctl_place"; or test (date +%s) -gt "$__raftkvctl_until"
        set -g __raftkvctl_found (raftkvctl __complete --at (count $before) \
            -- $before $kind "$typed" </dev/null 2>/dev/null | string split0)
        set -g __raftkvctl_place $place
        set -g __raftkvctl_until (math (date +%s) + 10)
    end
    set -g __raftkvctl_matches
    set -l start (string escape --style=regex -- "$typed" | string collect)
    for candidate in $__raftkvctl_found[2..]
        # Fish would insert a candidate only up to its first tab.
        string match -qr -- '^'"$start"'[^\t]*\z' $candidate; and set -a __raftkvctl_matches $option$candidate
    end
    if test "$__raftkvctl_found[1]" = keys
        set -g __raftkvctl_place ''
        return 0
    end
    set -q __raftkvctl_matches[1]
end
complete -c raftkvctl -n __raftkvctl_match -f -a '$__raftkvctl_matches'
