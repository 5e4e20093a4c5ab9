package io.raftkv.ctl.service.repository.s3;

import java.util.List;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * A multipart upload whose parts are uploaded and verified but not yet assembled into an object.
 *
 * @param eTag the expected ETag of the completed object, if the store computes ETags in the usual way
 */
record PendingUpload(String key, String id, List<CompletedPart> parts, long sizeBytes, String eTag) {}
