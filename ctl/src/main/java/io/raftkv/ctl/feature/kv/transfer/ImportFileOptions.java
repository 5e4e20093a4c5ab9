package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import java.util.Optional;
import java.util.Set;

/**
 * The user's options for interpreting an import file.
 *
 * @param store the store that produced the export
 * @param leased the TTL for keys with an etcd lease or a Consul session, whose duration is never exported
 * @param skipLeased whether to omit those keys instead
 * @param stripPrefix the prefix to remove from each key; may be empty
 * @param prune whether the keys that the file lacks will be deleted
 * @param piped whether the input is not a regular file, so that its writer may have failed unnoticed
 */
record ImportFileOptions(
        Optional<SourceStoreKind> store,
        KeyTtl leased,
        boolean skipLeased,
        String stripPrefix,
        boolean prune,
        boolean piped,
        Set<Hazard> accepted) {
    /** Refuses to prune with a format that is still valid if a pipe cuts it short. */
    void checkLineFormat(String name) {
        if (prune && piped) {
            throw CtlException.refused(
                    name
                            + " is a pipe, and its format does not show whether it is complete; --prune would delete any missing keys",
                    "write the input to a file, check that this succeeded, and import the file");
        }
    }

    void refuseUnlessAccepted(Hazard hazard, String problem, String saferRemedy) {
        if (!accepted.contains(hazard)) {
            throw hazard.refusal(problem, saferRemedy);
        }
    }
}
