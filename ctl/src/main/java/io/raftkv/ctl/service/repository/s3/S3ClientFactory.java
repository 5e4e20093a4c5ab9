package io.raftkv.ctl.service.repository.s3;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.TlsSockets;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Creates an S3 client, resolving the region, endpoint and credentials from the same sources as the AWS CLI. */
final class S3ClientFactory {
    /**
     * The request timeout, including retries. A repository lock is trusted for half of its five-minute TTL, and a
     * deletion takes four requests after the lock check, so no request arrives after another process may have taken the
     * lock.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(12);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(8);
    private static final String DEFAULT_PROFILE = "default";

    /** The default region, from which any bucket can be located. */
    private static final String DEFAULT_REGION = "us-east-1";

    /** The SDK's default. Aborting a request can block, so one thread is not enough. */
    private static final int TIMEOUT_THREADS = 5;

    /** Runs the timeouts of all clients. A client therefore owns no threads, and can be replaced without closing it. */
    private static final ScheduledExecutorService TIMEOUTS = timeoutScheduler();

    private final S3Address explicitAddress;
    private final S3Address address;
    private final Map<String, String> environment;
    private final ProfileFile files;
    private final String profile;
    private final AwsCredentialsProvider profileReader;

    private S3ClientFactory(S3Address explicitAddress, Map<String, String> environment) {
        this.explicitAddress = explicitAddress;
        this.address = explicitAddress.withEnvironment(environment);
        this.environment = environment;
        this.files = files();
        this.profile = address.setting(S3Address.PROFILE).orElse(DEFAULT_PROFILE);
        this.profileReader = ProfileCredentialsProvider.builder()
                .profileFile(() -> files)
                .profileName(profile)
                .build();
    }

    /**
     * Creates a client without sending any request.
     *
     * @throws CtlException if a file or setting is unusable
     */
    static S3Client open(S3Address address, Map<String, String> environment) {
        try {
            return new S3ClientFactory(address, environment).client();
        } catch (IllegalArgumentException e) {
            throw CtlException.usage("S3 cannot be used: " + e.getMessage(), e);
        }
    }

    private static ScheduledExecutorService timeoutScheduler() {
        ScheduledThreadPoolExecutor scheduler =
                new ScheduledThreadPoolExecutor(TIMEOUT_THREADS, DaemonThreads.factory("s3-timeout"));
        scheduler.setRemoveOnCancelPolicy(true);
        return scheduler;
    }

    private S3Client client() {
        Optional<URI> endpoint = endpoint().map(URI::create);
        S3ClientBuilder builder = S3Client.builder()
                .region(Region.of(address.setting(S3Address.REGION)
                        .or(() -> property("region"))
                        .orElse(DEFAULT_REGION)))
                .credentialsProvider(credentials())
                .httpClient(http(endpoint))
                // Most non-AWS stores do not have a DNS name for each bucket.
                .forcePathStyle(address.setting(S3Address.PATH_STYLE)
                        .map(Boolean::parseBoolean)
                        .orElse(endpoint.isPresent()))
                // Many non-AWS stores support neither the newer checksums nor signed chunked bodies.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create()) // required for Object Lock
                .serviceConfiguration(
                        service -> service.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .crossRegionAccessEnabled(endpoint.isEmpty())
                .overrideConfiguration(options -> options.defaultProfileFile(files)
                        .defaultProfileName(profile)
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy())
                        .scheduledExecutorService(TIMEOUTS)
                        .apiCallTimeout(REQUEST_TIMEOUT)
                        .apiCallAttemptTimeout(ATTEMPT_TIMEOUT));
        endpoint.ifPresent(builder::endpointOverride);
        return builder.build();
    }

    private ProfileFile files() {
        ProfileFile.Aggregator all = ProfileFile.aggregator();
        add(all, S3Address.CREDENTIALS_FILE, ProfileFile.Type.CREDENTIALS);
        add(all, S3Address.CONFIG_FILE, ProfileFile.Type.CONFIGURATION);
        return all.build();
    }

    private void add(ProfileFile.Aggregator all, String setting, ProfileFile.Type type) {
        Path file = Path.of(address.setting(setting).orElseThrow());
        if (!Files.exists(file)) {
            return;
        }
        try {
            all.addFile(ProfileFile.builder().content(file).type(type).build());
        } catch (RuntimeException e) {
            throw CtlException.usage(file + " cannot be read: " + ErrorMessages.of(e), e);
        }
    }

    private Optional<String> property(String name) {
        return files.profile(profile).flatMap(section -> section.property(name));
    }

    private Optional<String> endpoint() {
        Optional<Profile> services = property("services").flatMap(name -> files.getSection("services", name));
        return address.setting(S3Address.ENDPOINT)
                .or(() -> services.flatMap(section -> section.property("s3.endpoint_url")))
                .or(() -> property("endpoint_url"));
    }

    /**
     * Selects the credentials. A profile in the address takes precedence over access keys in the environment, but a
     * profile in the environment does not.
     */
    private AwsCredentialsProvider credentials() {
        AwsCredentialsProvider profileCredentials = this::profileCredentials;
        if (explicitAddress.setting(S3Address.PROFILE).isPresent()) {
            requireProfile();
            return profileCredentials;
        }
        String key = environment.getOrDefault(S3Address.KEY_VARIABLE, "");
        if (!key.isBlank()) {
            String secret = environment.getOrDefault("AWS_SECRET_ACCESS_KEY", "");
            String token = environment.getOrDefault("AWS_SESSION_TOKEN", "");
            return StaticCredentialsProvider.create(
                    token.isBlank()
                            ? AwsBasicCredentials.create(key, secret)
                            : AwsSessionCredentials.create(key, secret, token));
        }
        if (address.setting(S3Address.PROFILE).isPresent()) {
            requireProfile();
        }
        AwsCredentialsProviderChain.Builder chain = AwsCredentialsProviderChain.builder()
                .addCredentialsProvider(WebIdentityTokenFileCredentialsProvider.create())
                .addCredentialsProvider(profileCredentials)
                .addCredentialsProvider(ContainerCredentialsProvider.builder().build());
        if (!environment.getOrDefault("AWS_EC2_METADATA_DISABLED", "").equalsIgnoreCase("true")) {
            chain.addCredentialsProvider(
                    InstanceProfileCredentialsProvider.builder().build());
        }
        return chain.build();
    }

    private AwsCredentials profileCredentials() {
        try {
            return profileReader.resolveCredentials();
        } catch (IllegalArgumentException | IllegalStateException e) {
            String remedy = property("login_session").isPresent()
                    ? "create another profile with this line: credential_process = aws configure"
                            + command(" export-credentials --profile %s --format process", profile)
                    : command("test the profile with the AWS CLI: aws sts get-caller-identity --profile %s", profile);
            throw new CtlException(
                    ExitCode.ACCESS_DENIED,
                    "the profile '" + profile + "' provides no credentials: "
                            + ErrorMessages.of(e).replaceFirst("\\.$", ""),
                    remedy,
                    e);
        }
    }

    private void requireProfile() {
        if (files.profile(profile).isEmpty()) {
            throw CtlException.notFound(
                    "there is no profile '" + profile + "' in "
                            + address.setting(S3Address.CREDENTIALS_FILE).orElseThrow() + " or "
                            + address.setting(S3Address.CONFIG_FILE).orElseThrow(),
                    command("aws configure --profile %s", profile));
        }
    }

    private SdkHttpClient http(Optional<URI> endpoint) {
        ProxyConfiguration.Builder proxy = ProxyConfiguration.builder()
                .scheme(endpoint.map(URI::getScheme).orElse("https")); // selects http_proxy or https_proxy
        Set<String> direct = nonProxyHosts(environment);
        if (!direct.isEmpty()) {
            proxy.nonProxyHosts(direct);
        }
        UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(S3ArchiveClient.COMPLETE_TIMEOUT) // each request has its own timeout
                .proxyConfiguration(proxy.build());
        address.setting(S3Address.CA_FILE).ifPresent(file -> {
            TrustManager[] trustManagers = trustManagers(Path.of(file));
            http.tlsTrustManagersProvider(() -> trustManagers);
        });
        return http.build();
    }

    /**
     * Converts {@code no_proxy} to the regular expressions that the SDK expects. As in curl, each host includes its
     * subdomains.
     */
    static Set<String> nonProxyHosts(Map<String, String> environment) {
        String hosts = environment.getOrDefault("no_proxy", environment.getOrDefault("NO_PROXY", ""));
        return Arrays.stream(hosts.toLowerCase(Locale.ROOT).split("[,\\s]+"))
                .map(host -> host.replaceFirst("^\\*?\\.", ""))
                .filter(host -> !host.isEmpty())
                .map(host -> host.equals("*") ? ".*" : "(.*\\.)?" + Pattern.quote(host))
                .collect(Collectors.toSet());
    }

    private static TrustManager[] trustManagers(Path file) {
        try {
            return TlsSockets.trusting(file);
        } catch (IOException | GeneralSecurityException e) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "the certificate in " + file + " cannot be used: " + ErrorMessages.of(e),
                    "ca_file must be a PEM file that contains the CA certificate",
                    e);
        }
    }
}
