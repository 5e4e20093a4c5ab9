package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.storage.ObjectRetention;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A storage that records and reports Object Lock periods, but does not enforce them. */
final class ObjectLockStorage extends ForwardingStorage implements ObjectRetention {
    private final Map<String, Instant> expiries = new HashMap<>();

    ObjectLockStorage(RepositoryStorage storage) {
        super(storage);
    }

    @Override
    public Optional<ObjectRetention> retention() {
        return Optional.of(this);
    }

    @Override
    public void extend(Collection<String> names, Instant until) {
        names.forEach(name -> expiries.put(name, until));
    }

    @Override
    public Map<String, Instant> until(Collection<String> names) {
        return names.stream().filter(expiries::containsKey).collect(Collectors.toMap(name -> name, expiries::get));
    }

    @Override
    public List<byte[]> previousVersions(String name) {
        return List.of();
    }
}
