package io.raftkv.ctl.feature.operation;

import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The argument that selects an operation. */
final class OperationArgument {
    @Parameters(
            paramLabel = "ID",
            completionCandidates = OperationIds.class,
            description = "Operation ID, as shown by 'raftkvctl op list'.")
    String id;

    /** Returns whether this user has the operation's journal. */
    boolean isLocal(Invocation invocation) throws IOException {
        return invocation.journals().ids().contains(id);
    }

    /** Supplies operation IDs for shell completion. */
    static final class OperationIds implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            try {
                return OperationRunner.store(System.getenv()).ids().iterator();
            } catch (IOException e) {
                return List.<String>of().iterator(); // shell completion must not print errors
            }
        }
    }
}
