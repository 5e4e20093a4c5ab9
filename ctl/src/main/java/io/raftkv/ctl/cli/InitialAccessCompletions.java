package io.raftkv.ctl.cli;

import java.util.Iterator;
import java.util.List;

/** Supplies the values of {@code --access} for shell completion. */
public final class InitialAccessCompletions implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
        return List.of(InitialAccess.SECURED.toString(), InitialAccess.UNSECURED.toString())
                .iterator();
    }
}
