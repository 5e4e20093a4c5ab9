package io.raftkv.ctl;

import io.raftkv.ctl.base.host.ShellScript;
import java.util.Locale;

/**
 * The shell completion scripts, shipped in {@code completions/}. Each gets all candidates for a position from
 * {@code raftkvctl __complete} and caches them for a few seconds, so that only the first Tab waits for a process to
 * start. If no candidate matches, the shell completes file names. Keys are never cached, or replaced by file names.
 */
enum CompletionScript {
    BASH("raftkvctl.bash"),
    ZSH("_raftkvctl"),
    FISH("raftkvctl.fish");

    private final String fileName;

    CompletionScript(String fileName) {
        this.fileName = fileName;
    }

    String fileName() {
        return fileName;
    }

    String text() {
        return ShellScript.load(fileName);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
