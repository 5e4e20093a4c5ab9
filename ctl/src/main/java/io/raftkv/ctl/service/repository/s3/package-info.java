/**
 * Stores backup repositories in S3 and S3-compatible object stores.
 *
 * <p>{@link io.raftkv.ctl.service.repository.s3.S3Storage} implements
 * {@link io.raftkv.ctl.service.repository.storage.RepositoryStorage} using only atomic object writes and list-after-write
 * consistency. Its classes and the AWS SDK are loaded only when an S3 repository is used;
 * {@link io.raftkv.ctl.service.repository.s3.S3Address} does not depend on the SDK.
 *
 * <p>Threading: archive parts are transferred in parallel. Depends on {@code repository}, {@code context},
 * {@code client} (for certificates) and {@code output}.
 */
package io.raftkv.ctl.service.repository.s3;
