package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.ctl.base.client.KeyTtl;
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
 */
record ImportFileOptions(
        Optional<SourceStoreKind> store,
        KeyTtl leased,
        boolean skipLeased,
        String stripPrefix,
        boolean prune,
        Set<Hazard> accepted) {
    void refuseUnlessAccepted(Hazard hazard, String problem, String saferRemedy) {
        if (!accepted.contains(hazard)) {
            throw hazard.refusal(problem, saferRemedy);
        }
    }
}
