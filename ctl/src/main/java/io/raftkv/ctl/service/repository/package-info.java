/**
 * Backup repositories: archives and their catalog in one location, which many machines can write to.
 *
 * <p>{@link io.raftkv.ctl.service.repository.storage.RepositoryStorage} is the backend interface, and
 * {@link io.raftkv.ctl.service.repository.storage.DirectoryStorage} implements it for a local or mounted directory. Remote
 * backends write and read archives through {@link io.raftkv.ctl.service.repository.storage.LocalArchiveCache}.
 *
 * <p>Invariants: a file with an archive's name is complete and verified; foreign files are never touched; the catalog
 * can be rebuilt from the archives; deletion requires the exclusive lock, which is rechecked before each deletion. The
 * format is described in {@code agent/docs/formats/repository.md}.
 *
 * <p>Threading: each lock has a heartbeat thread; everything else runs on the caller's thread.
 *
 * <p>Depends on {@code context} for addresses, {@code host} for process liveness, {@code output}, and the core module's
 * {@code backup} and {@code disk}. {@code s3} and {@code sftp} are remote backends.
 */
package io.raftkv.ctl.service.repository;
