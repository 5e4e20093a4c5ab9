/**
 * A repository on a machine that gives access to files over SFTP.
 *
 * <p>{@link io.raftkv.ctl.service.repository.sftp.SftpStorage} keeps the promises of {@code RepositoryStorage} with the files that a
 * directory has: the machine itself may open the same repository as a directory, beside those who come over the
 * network. {@link io.raftkv.ctl.service.repository.sftp.SftpClient} are single operations, {@link io.raftkv.ctl.service.repository.sftp.SftpTransfer} moves
 * large files, {@link io.raftkv.ctl.service.repository.sftp.SftpSession} speaks the protocol with the system's own {@code ssh}.
 *
 * <p>Invariants: an operation is repeated over another connection only where the second time does no harm; what was
 * sent is proven there before it gets its name; memory does not grow with the size of an archive.
 *
 * <p>Threads: a session has one that reads replies and one that notices a server that stopped to answer. The heartbeat
 * of a lock uses the session while an archive is being moved.
 */
package io.raftkv.ctl.service.repository.sftp;
