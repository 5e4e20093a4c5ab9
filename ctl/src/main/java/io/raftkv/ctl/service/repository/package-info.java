/**
 * The repository: archives in one place with a catalogue, which many machines may write to.
 *
 * <p>{@link io.raftkv.ctl.service.repository.RepositoryStorage} is all that it asks of a place; {@link
 * io.raftkv.ctl.service.repository.DirectoryStorage} is a local or mounted directory. A remote place makes and reads archives
 * as {@link io.raftkv.ctl.service.repository.LocalArchiveCache}. Invariants: what carries the name of an archive is whole and was
 * read back; a file that the repository did not name is never touched; the catalogue says nothing that the archives
 * could not say again; whoever deletes holds the lock alone, and looks whether that is still so before each deletion.
 * Bytes are described in {@code agent/docs/formats/repository.md}.
 *
 * <p>Threads: a lock has one of its own, for its heartbeat; everything else serves its caller. Neighbours: {@code
 * context} for addresses, {@code hosts} to tell whether a process is alive, {@code output}, the agent's {@code backup}
 * and {@code disk}; {@code s3} and {@code sftp} are remote places. Used by {@code backup}, {@code restore}, {@code kv}
 * and {@code doctor}.
 */
package io.raftkv.ctl.service.repository;
