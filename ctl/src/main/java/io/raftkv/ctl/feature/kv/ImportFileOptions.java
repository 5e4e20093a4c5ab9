package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.base.client.KeyTtl;
import java.util.Optional;

/**
 * The user's options for interpreting an import file.
 *
 * @param store the store that produced the export
 * @param leased the TTL for keys with an etcd lease or a Consul session, whose duration is never exported
 * @param stripPrefix the prefix to remove from each key; may be empty
 * @param allowEmptyValues whether to accept an etcd export in which no key has a value
 */
record ImportFileOptions(
        Optional<SourceStoreKind> store, KeyTtl leased, String stripPrefix, boolean allowEmptyValues) {}
