package io.raftkv.ctl;

import java.util.Locale;

/**
 * The shell completion scripts, shipped in {@code completions/}. Each gets all candidates for a position from
 * {@code raftkvctl __complete} and caches them for a few seconds, so that only the first Tab waits for a process to
 * start. If no candidate matches, the shell completes file names.
 */
enum CompletionScript {
    BASH("raftkvctl.bash", """
        # bash completion for raftkvctl. Printed by: raftkvctl completion bash
        _raftkvctl() {
            local line=${COMP_LINE:0:COMP_POINT} word words=() token typed option= kind= place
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
        """),
    ZSH("_raftkvctl", """
        #compdef raftkvctl
        # zsh completion for raftkvctl. Printed by: raftkvctl completion zsh
        _raftkvctl() {
            local kind= place
            local -a before=("${(@)words[2,CURRENT-1]}")
            if [[ $PREFIX == --*=* ]]; then
                before+=("${PREFIX%%=*}")
                compset -P 1 '*='
            elif [[ $PREFIX == -* ]]; then
                kind=--
            fi
            place="${(j: :)${(q)before}} $kind"
            if [[ $place != "$_raftkvctl_place" ]] || ((SECONDS > _raftkvctl_until)); then
                typeset -ga _raftkvctl_candidates
                _raftkvctl_candidates=(${(f)"$(raftkvctl __complete -- "${(@)before}" "$kind" 2>/dev/null)"})
                typeset -g _raftkvctl_place=$place
                typeset -gi _raftkvctl_until=$((SECONDS + 10))
            fi
            compadd -a _raftkvctl_candidates || _files
        }
        if [[ "${funcstack[1]}" == "_raftkvctl" ]]; then
            _raftkvctl
        else
            compdef _raftkvctl raftkvctl
        fi
        """),
    FISH("raftkvctl.fish", """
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
