package io.berth.registry.backup;

import io.berth.errors.Errors;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Objects in a bucket. The client uses only what the operator has given: no profile, no role of the
 * host and no metadata service.
 */
final class S3Objects implements ObjectStore {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(60);

    /** A socket has no timeout for writing. */
    private static final Duration ATTEMPT_LIMIT = Duration.ofMinutes(10);

    /** Intelligent-Tiering may archive an object after 90 days, and no listing shows that. */
    private static final Duration SURELY_READABLE = Duration.ofDays(60);

    private final BackupLocation location;
    private final String bucket;
    private final String prefix;
    private final S3Client client;

    S3Objects(final BackupLocation location, final BackupLocation.Login login) {
        this.location = location;
        bucket = location.bucket();
        prefix = location.prefix();
        final boolean isOfAws = location.endpoint().isEmpty();
        client =
                S3Client.builder()
                        .endpointOverride(endpointOf(location))
                        .region(Region.of(location.region()))
                        .credentialsProvider(
                                StaticCredentialsProvider.create(
                                        AwsBasicCredentials.create(login.id(), login.secret())))
                        .defaultsMode(DefaultsMode.STANDARD)
                        .fipsEnabled(false)
                        .dualstackEnabled(false)
                        // Many compatible servers know neither these checksums nor chunked bodies.
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        .serviceConfiguration(
                                S3Configuration.builder()
                                        .pathStyleAccessEnabled(!isOfAws)
                                        .chunkedEncodingEnabled(false)
                                        .expectContinueEnabled(false)
                                        .build())
                        .httpClientBuilder(
                                UrlConnectionHttpClient.builder()
                                        .connectionTimeout(CONNECT_LIMIT)
                                        .socketTimeout(RESPONSE_LIMIT))
                        .overrideConfiguration(
                                settings ->
                                        settings.apiCallAttemptTimeout(ATTEMPT_LIMIT)
                                                .defaultProfileFile(
                                                        ProfileFile.aggregator().build()))
                        .build();
    }

    static URI endpointOf(final BackupLocation location) {
        return URI.create(
                location.endpoint().isEmpty()
                        ? "https://s3.%s.%s"
                                .formatted(
                                        location.region(),
                                        PartitionMetadata.of(Region.of(location.region()))
                                                .dnsSuffix())
                        : location.endpoint());
    }

    @Override
    public void put(final String name, final byte[] content) throws IOException {
        try {
            // A bucket that locks its objects demands this digest.
            final String digest =
                    Base64.getEncoder()
                            .encodeToString(MessageDigest.getInstance("MD5").digest(content));
            client.putObject(
                    request -> request.bucket(bucket).key(prefix + name).contentMD5(digest),
                    RequestBody.fromBytes(content));
        } catch (final SdkException | UncheckedIOException | NoSuchAlgorithmException failure) {
            throw explain(failure);
        }
    }

    @Override
    public Optional<byte[]> get(final String name) throws IOException {
        try {
            return Optional.of(
                    client.getObject(
                            request -> request.bucket(bucket).key(prefix + name), S3Objects::read));
        } catch (final NoSuchKeyException absent) {
            return Optional.empty();
        } catch (final InvalidObjectStateException archived) {
            throw new IOException(
                    "%s has archived %s: restore the objects below that prefix with the store's tools, and exempt it from lifecycle rules"
                            .formatted(location, name),
                    archived);
        } catch (final SdkException | UncheckedIOException failure) {
            throw explain(failure);
        }
    }

    /** The SDK retries a download only if its body is read here, and fails with this exception. */
    private static byte[] read(final GetObjectResponse response, final InputStream body) {
        try {
            final byte[] content = body.readNBytes(MAX_BYTES);
            if (response.contentLength() != null
                    && content.length < Math.min(response.contentLength(), MAX_BYTES)) {
                throw new EOFException("the download was cut");
            }
            return content;
        } catch (final IOException cut) {
            throw RetryableException.create("the download was cut", cut);
        }
    }

    @Override
    public Map<String, Long> list(final String parent) throws IOException {
        final String start = prefix + parent + '/';
        final Map<String, Long> lengths = new HashMap<>();
        try {
            client.listObjectsV2Paginator(request -> request.bucket(bucket).prefix(start))
                    .contents()
                    .forEach(
                            object ->
                                    lengths.put(
                                            object.key().substring(start.length()),
                                            lengthOf(object)));
            return lengths;
        } catch (final SdkException | UncheckedIOException failure) {
            throw explain(failure);
        }
    }

    private static long lengthOf(final S3Object object) {
        final ObjectStorageClass kind = object.storageClass();
        return kind == ObjectStorageClass.GLACIER
                        || kind == ObjectStorageClass.DEEP_ARCHIVE
                        || kind == ObjectStorageClass.INTELLIGENT_TIERING
                                && object.lastModified()
                                        .plus(SURELY_READABLE)
                                        .isBefore(Instant.now())
                ? ARCHIVED
                : object.size();
    }

    @Override
    public void delete(final String name) throws IOException {
        try {
            client.deleteObject(request -> request.bucket(bucket).key(prefix + name));
        } catch (final SdkException | UncheckedIOException failure) {
            throw explain(failure);
        }
    }

    /** The server's own message may quote the key, so only its code appears. */
    private IOException explain(final Exception failure) {
        if (failure instanceof AwsServiceException service) {
            final String code =
                    service.awsErrorDetails() == null
                            ? null
                            : service.awsErrorDetails().errorCode();
            return new IOException(
                    "%s responds with HTTP %s%s: check its %s"
                            .formatted(
                                    location,
                                    service.statusCode(),
                                    code == null ? "" : ", " + code,
                                    service.statusCode() >= 500
                                            ? "health and free space"
                                            : "endpoint, bucket, region, login and quota"),
                    failure);
        }
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return new IOException(location + " cannot be reached: " + Errors.reason(cause), failure);
    }

    @Override
    public void close() {
        client.close();
    }
}
