/**
 * Stores backup repositories on SFTP servers.
 *
 * <p>{@link io.raftkv.ctl.service.repository.sftp.SftpStorage} implements {@code RepositoryStorage} with the same files
 * as a directory repository, so the server can open the repository locally while remote clients use it.
 * {@link io.raftkv.ctl.service.repository.sftp.SftpClient} provides single operations,
 * {@link io.raftkv.ctl.service.repository.sftp.SftpTransfer} transfers large files, and
 * {@link io.raftkv.ctl.service.repository.sftp.SftpSession} runs sshj's engine over the system's {@code ssh}.
 *
 * <p>Invariants: only idempotent operations are retried on a new connection; an upload is verified before it gets its
 * final name; memory use does not depend on the archive's size.
 *
 * <p>Threading: each session has a thread that reads replies and a thread that detects an unresponsive server. The lock
 * heartbeat shares the session with archive transfers.
 */
package io.raftkv.ctl.service.repository.sftp;
