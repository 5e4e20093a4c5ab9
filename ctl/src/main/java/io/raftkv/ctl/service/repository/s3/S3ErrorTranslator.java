package io.raftkv.ctl.service.repository.s3;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.RemoteStorageException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

/** Translates S3 error responses and connection failures into errors with a remedy for the operator. */
final class S3ErrorTranslator {
    private static final Pattern REGION = Pattern.compile("expecting '([a-z0-9-]+)'");
    private static final String REGION_HEADER = "x-amz-bucket-region";
    private static final int MOVED = 301;
    private static final int DENIED = 403;
    private static final int SERVER_ERROR = 500;
    private static final int NOT_IMPLEMENTED = 501;
    private static final int INSUFFICIENT_STORAGE = 507;

    private final S3Client client;
    private final S3Address address;

    S3ErrorTranslator(S3Client client, S3Address address) {
        this.client = client;
        this.address = address;
    }

    RemoteStorageException translate(SdkException problem, S3Action s3Action) {
        return problem instanceof AwsServiceException response
                ? serviceError(response, s3Action)
                : clientError(problem);
    }

    private String endpoint() {
        return client.serviceClientConfiguration()
                .endpointOverride()
                .map(URI::toString)
                .orElse("AWS");
    }

    private RemoteStorageException serviceError(AwsServiceException response, S3Action s3Action) {
        Optional<AwsErrorDetails> details = Optional.ofNullable(response.awsErrorDetails());
        String code = details.map(AwsErrorDetails::errorCode).orElse("");
        String message = details.map(AwsErrorDetails::errorMessage).orElse("");
        Optional<String> region = region(details, message);
        if (region.isPresent() && (response.statusCode() == MOVED || code.startsWith("AuthorizationHeader"))) {
            return new RemoteStorageException(
                    ExitCode.USAGE,
                    "bucket " + address.bucket() + " is in another region: " + region.get(),
                    "add region=" + region.get() + " to the repository address",
                    response);
        }
        if (code.contains("Quota") || code.contains("StorageFull") || response.statusCode() == INSUFFICIENT_STORAGE) {
            return new RemoteStorageException(
                    ExitCode.NO_ROOM,
                    "there is no space left in bucket " + address.bucket() + " (" + code + ")",
                    "raise its quota, or free some space: raftkvctl backup prune",
                    response);
        }
        boolean locks = s3Action == S3Action.LOCK || s3Action == S3Action.SEE_LOCKS;
        if (locks && (code.equals("InvalidRequest") || response.statusCode() == NOT_IMPLEMENTED)) {
            return new RemoteStorageException(
                    ExitCode.REFUSED,
                    "bucket " + address.bucket() + " does not have Object Lock enabled",
                    "create a bucket with Object Lock: aws s3api create-bucket --bucket NAME"
                            + " --object-lock-enabled-for-bucket; or omit --lock-for",
                    response);
        }
        return switch (code) {
            case "NoSuchBucket" ->
                new RemoteStorageException(
                        ExitCode.NOT_FOUND,
                        "there is no bucket '" + address.bucket() + "' at " + endpoint(),
                        command("create the bucket (aws s3 mb %s), or correct the address", "s3://" + address.bucket()),
                        response);
            case "InvalidAccessKeyId" ->
                new RemoteStorageException(
                        ExitCode.ACCESS_DENIED,
                        endpoint() + " does not recognize the access key",
                        "the key may have been deleted or belong to another object store: check"
                                + " AWS_ACCESS_KEY_ID or the profile",
                        response);
            case "SignatureDoesNotMatch" ->
                new RemoteStorageException(
                        ExitCode.ACCESS_DENIED,
                        "the secret key does not match the access key",
                        "check AWS_SECRET_ACCESS_KEY or the profile",
                        response);
            case "ExpiredToken", "ExpiredTokenException", "TokenRefreshRequired", "InvalidToken" -> expired(response);
            case "RequestTimeTooSkewed" ->
                new RemoteStorageException(
                        ExitCode.REFUSED,
                        "this machine's clock differs too much from the clock of " + endpoint(),
                        "set the clock: timedatectl set-ntp true",
                        response);
            default -> otherError(response, s3Action, code, message);
        };
    }

    private static Optional<String> region(Optional<AwsErrorDetails> details, String message) {
        Matcher expected = REGION.matcher(message);
        return expected.find()
                ? Optional.of(expected.group(1))
                : details.map(AwsErrorDetails::sdkHttpResponse)
                        .flatMap(response -> response.firstMatchingHeader(REGION_HEADER));
    }

    private static RemoteStorageException expired(Exception problem) {
        return new RemoteStorageException(
                ExitCode.ACCESS_DENIED,
                "the S3 credentials have expired",
                "log in again, for example with: aws sso login",
                problem);
    }

    private RemoteStorageException otherError(
            AwsServiceException response, S3Action s3Action, String code, String message) {
        if (response.statusCode() == DENIED) {
            return denied(response, s3Action, code, message);
        }
        if (response.statusCode() >= SERVER_ERROR) {
            return new RemoteStorageException(
                    ExitCode.FAILURE,
                    endpoint() + " returned a server error: HTTP " + response.statusCode() + " " + code,
                    "try again later",
                    response);
        }
        return code.isEmpty()
                ? notS3(response)
                : new RemoteStorageException(
                        ExitCode.FAILURE,
                        endpoint() + " rejected the request: " + code + ": " + message,
                        null,
                        response);
    }

    /** Translates HTTP 403, which usually but not always indicates a missing permission. */
    private RemoteStorageException denied(
            AwsServiceException response, S3Action s3Action, String code, String message) {
        String summary = "the credentials lack permission to " + s3Action.description + " " + address.url();
        if (code.equals("InvalidObjectState")) {
            return new RemoteStorageException(
                    s3Action.denied,
                    "an object in " + address.url() + " is in cold storage, where it cannot be read",
                    "restore the backup's objects first (aws s3api restore-object), and disable the"
                            + " lifecycle rule that moves them to cold storage",
                    response);
        }
        if (message.contains("kms:")) {
            return new RemoteStorageException(
                    s3Action.denied,
                    "the credentials lack permission to use the bucket's encryption key: " + message,
                    "allow kms:GenerateDataKey and kms:Decrypt for this key",
                    response);
        }
        if (message.contains("explicit deny")) {
            return new RemoteStorageException(
                    s3Action.denied,
                    summary + ": " + message,
                    "find the Deny rule, which is often in the bucket policy; if the rule requires an"
                            + " encryption header, configure that encryption as the bucket's default",
                    response);
        }
        if (!code.isEmpty() && !code.equals("AccessDenied") && !code.equals(String.valueOf(DENIED))) {
            return new RemoteStorageException(
                    s3Action.denied, endpoint() + " rejected the request: " + code + ": " + message, null, response);
        }
        return new RemoteStorageException(
                s3Action.denied,
                summary,
                "allow " + s3Action.permission + "; for the full policy: raftkvctl runbook show repository",
                response);
    }

    /** Reports an endpoint that returned a web page, usually the store's console. */
    private RemoteStorageException notS3(Exception problem) {
        return new RemoteStorageException(
                ExitCode.USAGE,
                endpoint() + " does not appear to be an S3 endpoint",
                "specify the address of the S3 API, not the web console: endpoint=https://HOST:PORT",
                problem);
    }

    private RemoteStorageException clientError(SdkException problem) {
        String message = String.valueOf(problem.getMessage());
        if (message.contains("expired")) {
            return expired(problem);
        }
        if (message.contains("credentials")) {
            return new RemoteStorageException(
                    ExitCode.ACCESS_DENIED,
                    "no S3 credentials were found",
                    "aws configure --profile raftkv, and add profile=raftkv to the address; or set AWS_ACCESS_KEY_ID and"
                            + " AWS_SECRET_ACCESS_KEY",
                    problem);
        }
        if (problem instanceof ApiCallTimeoutException || problem instanceof ApiCallAttemptTimeoutException) {
            return new RemoteStorageException(
                    ExitCode.TIMEOUT,
                    endpoint() + " did not respond in time",
                    "check the network and proxies",
                    problem);
        }
        if (message.contains("unmarshall") || message.contains("parse")) {
            return notS3(problem);
        }
        return connectionError(problem, cause(problem));
    }

    /** Returns the root cause, which the SDK wraps several times. */
    private static Throwable cause(Throwable problem) {
        Throwable cause = problem;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    private RemoteStorageException connectionError(SdkException problem, Throwable cause) {
        if (cause instanceof UnknownHostException) {
            return new RemoteStorageException(
                    ExitCode.FAILURE,
                    "cannot resolve host '" + cause.getMessage() + "'",
                    "check endpoint= in the address, and the network; an object store without per-bucket"
                            + " host names requires path_style=true",
                    problem);
        }
        if (cause instanceof CertificateException || cause instanceof java.security.cert.CertPathBuilderException) {
            return new RemoteStorageException(
                    ExitCode.FAILURE,
                    "the certificate of " + endpoint() + " is not trusted: " + cause.getMessage(),
                    "if the server uses a private CA, add ca_file=/PATH/ca.pem to the address",
                    problem);
        }
        if (cause instanceof SSLException) {
            return new RemoteStorageException(
                    ExitCode.FAILURE,
                    "cannot establish a TLS connection to " + endpoint() + ": " + cause.getMessage(),
                    "if the server does not use TLS, specify endpoint=http://HOST:PORT",
                    problem);
        }
        String symptom = cause instanceof ConnectException ? "is unreachable" : "sent an incomplete response";
        return new RemoteStorageException(
                ExitCode.FAILURE,
                endpoint() + " " + symptom + ": " + cause.getMessage(),
                "check the address and the network, then run the command again",
                problem);
    }
}
