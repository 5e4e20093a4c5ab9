package io.raftkv.ctl;

import java.util.Locale;

/**
 * The shell completion scripts, shipped in {@code completions/}. Each gets all candidates for a position from
 * {@code raftkvctl __complete} and caches them for a few seconds, so that only the first Tab waits for a process to
 * start.
 */
enum CompletionScript {
    BASH("raftkvctl.bash", """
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
        """),
    ZSH("_raftkvctl", """
        #compdef raftkvctl
        # zsh completion for raftkvctl. Printed by: raftkvctl completion zsh
        _raftkvctl() {
            local kind= place
            [[ $words[CURRENT] != -* ]] || kind=--
            place="${(j: :)${(q)words[2,CURRENT-1]}} $kind"
            if [[ $place != "$_raftkvctl_place" ]] || ((SECONDS > _raftkvctl_until)); then
                typeset -ga _raftkvctl_candidates
                _raftkvctl_candidates=("${(@f)$(raftkvctl __complete -- "${(@)words[2,CURRENT-1]}" "$kind" 2>/dev/null)}")
                typeset -g _raftkvctl_place=$place
                typeset -gi _raftkvctl_until=$((SECONDS + 10))
            fi
            if [[ -n "${_raftkvctl_candidates[1]}" ]]; then
                compadd -a _raftkvctl_candidates
            else
                _files
            fi
        }
        if [[ "${funcstack[1]}" == "_raftkvctl" ]]; then
            _raftkvctl
        else
            compdef _raftkvctl raftkvctl
        fi
        """),
    FISH("raftkvctl.fish", """
        # fish completion for raftkvctl. Printed by: raftkvctl completion fish
        function __raftkvctl_candidates
            set -l kind ''
            string match -q -- '-*' (commandline -ct); and set kind --
            set -l words (commandline -opc)[2..-1]
            set -l place (string escape -- $words $kind | string join ' ')
            if test "$place" != "$__raftkvctl_place"; or test (date +%s) -gt "$__raftkvctl_until"
                set -g __raftkvctl_found (raftkvctl __complete -- $words $kind 2>/dev/null)
                set -g __raftkvctl_place $place
                set -g __raftkvctl_until (math (date +%s) + 10)
            end
            if test -n "$__raftkvctl_found[1]"
                printf '%s\\n' $__raftkvctl_found
            else
                __fish_complete_path (commandline -ct)
            end
        end
        complete -c raftkvctl -f -a '(__raftkvctl_candidates)'
        """);

    private final String fileName;
    private final String text;

    CompletionScript(String fileName, String text) {
        this.fileName = fileName;
        this.text = text;
    }

    String fileName() {
        return fileName;
    }

    String text() {
        return text;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
