package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.base.client.KeyTtl;
import java.util.Optional;

/**
 * What a person said about a file.
 *
 * @param store whose export it is
 * @param leased what becomes of keys with a lease of etcd or a session of Consul, whose time no export has
 */
record ImportFileOptions(Optional<SourceStore> store, KeyTtl leased) {}
