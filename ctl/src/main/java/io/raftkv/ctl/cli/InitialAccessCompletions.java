package io.raftkv.ctl.cli;

import java.util.Iterator;

/** Supplies the values of {@code --access} for shell completion. */
public final class InitialAccessCompletions implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
        return InitialAccess.currentNames().iterator();
    }
}
