package io.raftkv.ctl.service.repository.s3;

import io.raftkv.api.ExitCode;

/** A kind of S3 request and the permission that it requires. */
enum S3Action {
    LIST("list the objects in", "s3:ListBucket", ExitCode.ACCESS_DENIED),
    LIST_VERSIONS("list object versions in", "s3:ListBucketVersions", ExitCode.ACCESS_DENIED),
    READ("read from", "s3:GetObject", ExitCode.ACCESS_DENIED),
    WRITE("write to", "s3:PutObject", ExitCode.NOT_WRITABLE),
    DELETE("delete from", "s3:DeleteObject", ExitCode.NOT_WRITABLE),
    LIST_UPLOADS("list multipart uploads in", "s3:ListBucketMultipartUploads", ExitCode.NOT_WRITABLE),
    ABORT("abort multipart uploads in", "s3:AbortMultipartUpload", ExitCode.NOT_WRITABLE),
    LOCK("lock objects in", "s3:PutObjectRetention", ExitCode.NOT_WRITABLE),
    SEE_LOCKS("read object retention in", "s3:GetObjectRetention", ExitCode.ACCESS_DENIED);

    final String description;
    final String permission;
    final ExitCode denied;

    S3Action(String description, String permission, ExitCode denied) {
        this.description = description;
        this.permission = permission;
        this.denied = denied;
    }

    boolean isWrite() {
        return denied == ExitCode.NOT_WRITABLE;
    }
}
