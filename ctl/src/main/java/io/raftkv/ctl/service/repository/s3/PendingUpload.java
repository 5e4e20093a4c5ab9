package io.raftkv.ctl.service.repository.s3;

import java.util.List;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * Parts that have arrived, each with the bytes that it should have; no object yet.
 *
 * @param eTag of the object that will come of them, where the store makes it as most do
 */
record PendingUpload(String key, String id, List<CompletedPart> parts, long sizeBytes, String eTag) {}
