package io.raftkv.ctl.service.repository.s3;

import java.util.List;
import software.amazon.awssdk.services.s3.model.S3Object;

/** @param folders names of what has further objects below it, with a slash at the end */
record BucketListing(List<S3Object> objects, List<String> folders) {}
