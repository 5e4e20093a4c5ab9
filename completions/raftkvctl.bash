# bash completion for raftkvctl. Printed by: raftkvctl completion bash
_raftkvctl() {
    local line=${COMP_LINE:0:COMP_POINT} word words=() token typed option='' kind='' place
    # Bash splits words at "=" and ":", so join the parts that no blank separates.
    for word in "${COMP_WORDS[@]:0:COMP_CWORD+1}"; do
        [[ ${#words[@]} != 0 && $line != [[:blank:]]* ]] || words+=("")
        line=${line#"${line%%[![:blank:]]*}"}
        words[${#words[@]} - 1]+=${line:0:${#word}}
        line=${line:${#word}}
    done
    token=${words[${#words[@]} - 1]} typed=$token
    words=("${words[@]:1:${#words[@]} - 2}")
    case $token in
        --*=*) option=${token%%=*}= typed=${token#*=} words+=("${token%%=*}") ;;
        -*) kind=-- ;;
    esac
    place=$(printf '%q ' "${words[@]}" "$kind")
    if [[ $place != "${_raftkvctl_place-}" ]] || ((SECONDS > _raftkvctl_until)); then
        mapfile -t _raftkvctl_candidates < <(raftkvctl __complete -- "${words[@]}" "$kind" 2>/dev/null)
        _raftkvctl_place=$place _raftkvctl_until=$((SECONDS + 10))
    fi
    [[ $COMP_WORDBREAKS != *=* ]] || option=
    COMPREPLY=()
    for word in "${_raftkvctl_candidates[@]}"; do
        [[ $word != "$typed"* ]] || COMPREPLY+=("$option$word")
    done
}
complete -o default -F _raftkvctl raftkvctl
