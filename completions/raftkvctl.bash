# bash completion for raftkvctl. Printed by: raftkvctl completion bash
_raftkvctl() {
    local word words=() typed kind= place
    # Bash splits --context=prod into three words. Dropping the "=" keeps the meaning.
    for word in "${COMP_WORDS[@]:1:COMP_CWORD}"; do
        [[ $word == = ]] || words+=("$word")
    done
    [[ ${COMP_WORDS[COMP_CWORD]} != = ]] || words+=("")
    typed=${words[${#words[@]} - 1]}
    words=("${words[@]:0:${#words[@]} - 1}")
    [[ $typed != -* ]] || kind=--
    place=$(printf '%q ' "${words[@]}" "$kind")
    if [[ $place != "${_raftkvctl_place-}" ]] || ((SECONDS > _raftkvctl_until)); then
        mapfile -t _raftkvctl_candidates < <(raftkvctl __complete -- "${words[@]}" "$kind" 2>/dev/null)
        _raftkvctl_place=$place _raftkvctl_until=$((SECONDS + 10))
    fi
    COMPREPLY=()
    for word in "${_raftkvctl_candidates[@]}"; do
        [[ $word != "$typed"* ]] || COMPREPLY+=("$word")
    done
}
complete -o default -F _raftkvctl raftkvctl
