# fish completion for raftkvctl. Printed by: raftkvctl completion fish
# Fails if no candidate matches, so that fish completes file names instead.
function __raftkvctl_candidates
    set -l token (commandline -ct)
    set -l words (commandline -opc)
    set -e words[1]
    set -l kind ''
    set -l option ''
    if string match -q -- '--*=*' $token
        set -a words (string split -m 1 -- = $token)[1]
        set option $words[-1]=
    else if string match -q -- '-*' $token
        set kind --
    end
    set -l place (string escape -- $words $kind | string join ' ')
    if test "$place" != "$__raftkvctl_place"; or test (date +%s) -gt "$__raftkvctl_until"
        set -g __raftkvctl_found (raftkvctl __complete -- $words $kind 2>/dev/null)
        set -g __raftkvctl_place $place
        set -g __raftkvctl_until (math (date +%s) + 10)
    end
    set -q __raftkvctl_found[1]
    and string match -r -- '^'(string escape --style=regex -- "$token")'.*' $option$__raftkvctl_found
end
complete -c raftkvctl -n '__raftkvctl_candidates >/dev/null' -f -a '(__raftkvctl_candidates)'
