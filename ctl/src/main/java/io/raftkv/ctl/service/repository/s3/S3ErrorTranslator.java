package io.raftkv.ctl.service.repository.s3;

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

/** What a refusal, or no answer at all, means to an operator. */
final class S3ErrorTranslator {
    private static final Pattern REGION = Pattern.compile("expecting '([a-z0-9-]+)'");
    private static final String REGION_HEADER = "x-amz-bucket-region";
    private static final int MOVED = 301;
    private static final int DENIED = 403;
    private static final int SERVER_ERROR = 500;
    private static final int NOT_IMPLEMENTED = 501;
    private static final int FULL = 507;

    private final S3Client client;
    private final S3Address address;

    S3ErrorTranslator(S3Client client, S3Address address) {
        this.client = client;
        this.address = address;
    }

    RemoteStorageException of(SdkException problem, S3Action access) {
        return problem instanceof AwsServiceException answer ? refused(answer, access) : unanswered(problem);
    }

    private String endpoint() {
        return client.serviceClientConfiguration()
                .endpointOverride()
                .map(URI::toString)
                .orElse("AWS");
    }

    private RemoteStorageException refused(AwsServiceException answer, S3Action access) {
        Optional<AwsErrorDetails> details = Optional.ofNullable(answer.awsErrorDetails());
        String code = details.map(AwsErrorDetails::errorCode).orElse("");
        String words = details.map(AwsErrorDetails::errorMessage).orElse("");
        Optional<String> region = region(details, words);
        if (region.isPresent() && (answer.statusCode() == MOVED || code.startsWith("AuthorizationHeader"))) {
            return new RemoteStorageException(
                    ExitCode.USAGE,
                    "bucket " + address.bucket() + " is in another region: " + region.get(),
                    "add region=" + region.get() + " to the repository address",
                    answer);
        }
        if (code.contains("Quota") || code.contains("StorageFull") || answer.statusCode() == FULL) {
            return new RemoteStorageException(
                    ExitCode.NO_ROOM,
                    "there is no space left in bucket " + address.bucket() + " (" + code + ")",
                    "raise its quota, or free some space: raftkvctl backup prune",
                    answer);
        }
        boolean locks = access == S3Action.LOCK || access == S3Action.SEE_LOCKS;
        if (locks && (code.equals("InvalidRequest") || answer.statusCode() == NOT_IMPLEMENTED)) {
            return new RemoteStorageException(
                    ExitCode.REFUSED,
                    "bucket " + address.bucket() + " does not have Object Lock enabled",
                    "create a bucket with Object Lock: aws s3api create-bucket --bucket NAME"
                            + " --object-lock-enabled-for-bucket; or omit --lock-for",
                    answer);
        }
        return switch (code) {
            case "NoSuchBucket" ->
                new RemoteStorageException(
                        ExitCode.NOT_FOUND,
                        "there is no bucket '" + address.bucket() + "' at " + endpoint(),
                        "create the bucket (aws s3 mb s3://" + address.bucket() + "), or correct the address",
                        answer);
            case "InvalidAccessKeyId" ->
                new RemoteStorageException(
                        ExitCode.ACCESS_DENIED,
                        endpoint() + " does not recognize the access key",
                        "the key may have been deleted or belong to another object store: check"
                                + " AWS_ACCESS_KEY_ID or the profile",
                        answer);
            case "SignatureDoesNotMatch" ->
                new RemoteStorageException(
                        ExitCode.ACCESS_DENIED,
                        "the secret key does not match the access key",
                        "check AWS_SECRET_ACCESS_KEY or the profile",
                        answer);
            case "ExpiredToken", "ExpiredTokenException", "TokenRefreshRequired", "InvalidToken" -> expired(answer);
            case "RequestTimeTooSkewed" ->
                new RemoteStorageException(
                        ExitCode.REFUSED,
                        "this machine's clock differs too much from the clock of " + endpoint(),
                        "set the clock: timedatectl set-ntp true",
                        answer);
            default -> other(answer, access, code, words);
        };
    }

    private static Optional<String> region(Optional<AwsErrorDetails> details, String words) {
        Matcher expected = REGION.matcher(words);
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

    private RemoteStorageException other(AwsServiceException answer, S3Action access, String code, String words) {
        if (answer.statusCode() == DENIED) {
            return denied(answer, access, code, words);
        }
        if (answer.statusCode() >= SERVER_ERROR) {
            return new RemoteStorageException(
                    ExitCode.FAILURE,
                    endpoint() + " returned a server error: HTTP " + answer.statusCode() + " " + code,
                    "try again later",
                    answer);
        }
        return code.isEmpty()
                ? notS3(answer)
                : new RemoteStorageException(
                        ExitCode.FAILURE, endpoint() + " rejected the request: " + code + ": " + words, null, answer);
    }

    /** Rights are the usual reason, but not the only one. */
    private RemoteStorageException denied(AwsServiceException answer, S3Action access, String code, String words) {
        String tried = "the credentials lack permission to " + access.words + " " + address.url();
        if (code.equals("InvalidObjectState")) {
            return new RemoteStorageException(
                    access.denied,
                    "an object in " + address.url() + " is in cold storage, where it cannot be read",
                    "restore the backup's objects first (aws s3api restore-object), and disable the"
                            + " lifecycle rule that moves them to cold storage",
                    answer);
        }
        if (words.contains("kms:")) {
            return new RemoteStorageException(
                    access.denied,
                    "the credentials lack permission to use the bucket's encryption key: " + words,
                    "allow kms:GenerateDataKey and kms:Decrypt for this key",
                    answer);
        }
        if (words.contains("explicit deny")) {
            return new RemoteStorageException(
                    access.denied,
                    tried + ": " + words,
                    "find the Deny rule, which is often in the bucket policy; if the rule requires an"
                            + " encryption header, configure that encryption as the bucket's default",
                    answer);
        }
        if (!code.isEmpty() && !code.equals("AccessDenied") && !code.equals(String.valueOf(DENIED))) {
            return new RemoteStorageException(
                    access.denied, endpoint() + " rejected the request: " + code + ": " + words, null, answer);
        }
        return new RemoteStorageException(
                access.denied,
                tried,
                "allow " + access.permission + "; for the full policy: raftkvctl runbook show repository",
                answer);
    }

    /** A web page, mostly that of the store's console. */
    private RemoteStorageException notS3(Exception problem) {
        return new RemoteStorageException(
                ExitCode.USAGE,
                endpoint() + " does not appear to be an S3 endpoint",
                "specify the address of the S3 API, not the web console: endpoint=https://HOST:PORT",
                problem);
    }

    private RemoteStorageException unanswered(SdkException problem) {
        String words = String.valueOf(problem.getMessage());
        if (words.contains("expired")) {
            return expired(problem);
        }
        if (words.contains("credentials")) {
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
        if (words.contains("unmarshall") || words.contains("parse")) {
            return notS3(problem);
        }
        return unreached(problem, cause(problem));
    }

    /** The innermost one: the SDK wraps it several times. */
    private static Throwable cause(Throwable problem) {
        Throwable cause = problem;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    private RemoteStorageException unreached(SdkException problem, Throwable cause) {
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
        String happened = cause instanceof ConnectException ? "is unreachable" : "sent an incomplete response";
        return new RemoteStorageException(
                ExitCode.FAILURE,
                endpoint() + " " + happened + ": " + cause.getMessage(),
                "check the address and the network, then run the command again",
                problem);
    }
}
