package io.raftkv.ctl.service.repository.s3;

import java.util.List;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * The objects and folders directly under a prefix.
 *
 * @param folders the common prefixes, each with a trailing slash
 */
record BucketListing(List<S3Object> objects, List<String> folders) {}
