package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.base.context.NamedRepository;
import java.io.IOException;

/** Opens a repository, regardless of its storage backend. */
public interface RepositoryOpener {
    Repository open(NamedRepository location) throws IOException;
}
