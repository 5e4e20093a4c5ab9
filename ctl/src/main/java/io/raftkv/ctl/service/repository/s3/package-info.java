/**
 * Repositories in buckets of S3 and of what speaks like it.
 *
 * <p>{@link io.raftkv.ctl.service.repository.s3.S3Storage} keeps what {@link io.raftkv.ctl.service.repository.RepositoryStorage} promises, with
 * nothing but objects that are written whole and lists that show them at once. Its classes, and the SDK of AWS with them,
 * are loaded when a repository is there, and not before; {@link io.raftkv.ctl.service.repository.s3.S3Address} needs none of the SDK.
 *
 * <p>Threads: archives travel in several parts at a time. Neighbours: {@code repository}, {@code context}, {@code client}
 * for certificates, {@code output}; used by {@code backup}.
 */
package io.raftkv.ctl.service.repository.s3;
