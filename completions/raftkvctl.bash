# bash completion for raftkvctl. Printed by: raftkvctl completion bash

# Continues to split a command line into "words", removing quotes but expanding nothing. "quote" is the quotation mark
# that is still open, and "literal" is empty if the shell would expand the last word.
_raftkvctl_split() {
    local rest=$1 text length ansi="^[$]'(([^'\\]|[\\].)*)'"
    while [[ $rest ]]; do
        text=${rest:0:1} length=1
        case $quote:$rest in
            :[[:blank:]][[:blank:]]*) text='' ;;
            :[[:blank:]]*) text='' literal=yes words+=('') ;;
            :[\'\"]*) quote=$text text='' ;;
            \':\'* | \":\"*) quote='' text='' ;;
            :\\?* | \":\\[\"\\\$\`]*) text=${rest:1:1} length=2 ;;
            :[\\\$\`\!]* | \":[\\\$\`\!]*)
                if [[ ! $quote && $rest =~ $ansi ]]; then
                    text=${BASH_REMATCH[1]@E} length=${#BASH_REMATCH[0]}
                else
                    literal=''
                fi
                ;;
        esac
        words[-1]+=$text rest=${rest:length}
    done
}

# Offers the text that bash will replace, followed by the quoted remainder of a candidate.
_raftkvctl_reply() { # REPLACED REMAINDER
    local quoted
    printf -v quoted %q "$2"
    if [[ ! $2 || $quoted == "$2" ]]; then
        COMPREPLY+=("$1$2")
    else
        # An open quotation is closed first. Bash drops its opening mark if the reply begins with the same mark.
        COMPREPLY+=("${1:-$quote}$quote$quoted$quote$quote")
    fi
}

_raftkvctl() {
    local words=('') quote='' literal=yes before after typed typed_quote kind='' place candidate matches=()
    COMPREPLY=()
    _raftkvctl_split "${COMP_LINE:0:COMP_POINT}"
    [[ $literal ]] || return 0
    before=("${words[@]:1:${#words[@]}-2}") typed=${words[-1]} typed_quote=$quote words=('')
    _raftkvctl_split "${COMP_LINE:COMP_POINT}"
    after=("${words[@]:1}") quote=$typed_quote
    if [[ $typed == -* && " ${before[*]} " != *" -- "* ]]; then
        case $typed in
            --*=*) before+=("${typed%%=*}") typed=${typed#*=} ;;
            *) kind=-- ;;
        esac
    fi
    printf -v place '%q ' "${before[@]}" "$kind"
    if [[ $place != "${_raftkvctl_place-}" ]] || ((SECONDS > _raftkvctl_until)); then
        mapfile -d '' _raftkvctl_candidates < <(raftkvctl __complete --at "${#before[@]}" \
            -- "${before[@]}" "$kind" "${after[@]}" "$typed" </dev/null 2>/dev/null)
        _raftkvctl_place=$place _raftkvctl_until=$((SECONDS + 10))
    fi
    if [[ ${_raftkvctl_candidates[0]-} == keys ]]; then
        _raftkvctl_place=''
        compopt +o default
    fi
    for candidate in "${_raftkvctl_candidates[@]:1}"; do
        [[ $candidate != "$typed"* ]] || matches+=("${candidate:${#typed}}")
    done
    if ((${#matches[@]} > 1 && COMP_TYPE == 9)); then
        # The first Tab inserts the replies' common prefix, which must not end inside an escape sequence.
        local length=0
        while [[ ${matches[0]:length:1} && ${matches[0]:length:1} == "${matches[-1]:length:1}" ]]; do
            length=$((length + 1))
        done
        _raftkvctl_reply "$2" "${matches[0]:0:length}"
        COMPREPLY+=("${COMPREPLY[0]} ")
        return
    fi
    for candidate in "${matches[@]}"; do
        _raftkvctl_reply "$2" "$candidate"
        [[ $candidate != */ ]] || compopt -o nospace
    done
}
complete -o default -F _raftkvctl raftkvctl
