package io.berth.events.sources;

import io.berth.events.Broker;
import io.berth.events.QueueArn;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;

/**
 * Creates clients that use only what the operator has given: no profile, no role of the host and no
 * metadata service.
 */
public final class SqsClients {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(8);

    private SqsClients() {}

    /** Returns a client that never retries, so that its caller sees and reports every failure. */
    public static SqsClient of(final Broker broker) {
        // A server without logins still needs a signed request.
        final AwsBasicCredentials key =
                AwsBasicCredentials.create(
                        broker.secrets().getOrDefault(Broker.KEY_ID, "none"),
                        broker.secrets().getOrDefault(Broker.SECRET_KEY, "none"));
        return SqsClient.builder()
                .endpointOverride(URI.create(broker.address()))
                .region(Region.of(broker.region()))
                .credentialsProvider(StaticCredentialsProvider.create(key))
                .defaultsMode(DefaultsMode.STANDARD)
                .fipsEnabled(false)
                .dualstackEnabled(false)
                .httpClientBuilder(
                        UrlConnectionHttpClient.builder()
                                .connectionTimeout(CONNECT_LIMIT)
                                .socketTimeout(RESPONSE_LIMIT))
                .overrideConfiguration(
                        settings ->
                                settings.retryStrategy(AwsRetryStrategy.doNotRetry())
                                        .addExecutionInterceptor(new SqsResponseLimit())
                                        .defaultProfileFile(ProfileFile.aggregator().build()))
                .build();
    }

    static String urlOf(final SqsClient client, final QueueArn queue) {
        // Berth's own account of zeros stands for the account of the broker's login.
        final String owner = queue.account().matches("0+") ? null : queue.account();
        return client.getQueueUrl(
                        request -> request.queueName(queue.name()).queueOwnerAWSAccountId(owner))
                .queueUrl();
    }

    /**
     * Returns whether a repeat of the request would be refused too, as long as nobody changes
     * anything.
     */
    static boolean isRefusal(final RuntimeException failure) {
        return failure instanceof AwsServiceException service
                && service.statusCode() == 400
                && !service.isThrottlingException();
    }

    /** Returns whether the login is wrong or lacks a permission. */
    static boolean isDenial(final RuntimeException failure) {
        return failure instanceof AwsServiceException service
                && (service.statusCode() == 401 || service.statusCode() == 403)
                && !service.isThrottlingException();
    }

    /**
     * Describes a failure. The server's own message may quote the key, so only its code appears.
     */
    static String explain(final RuntimeException failure) {
        if (failure instanceof QueueDoesNotExistException) {
            return "The queue does not exist.";
        }
        if (failure instanceof AwsServiceException service) {
            final String code =
                    service.awsErrorDetails() == null
                            ? null
                            : service.awsErrorDetails().errorCode();

            return "It refuses the %s (HTTP %s%s)."
                    .formatted(
                            isDenial(service) ? "login" : "request",
                            service.statusCode(),
                            code == null ? "" : ", " + code);
        }
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof SqsResponseLimit.Exceeded) {
            return cause.getMessage();
        }
        return cause instanceof SocketTimeoutException
                ? "It does not respond in time."
                : "It cannot be reached: " + cause.getMessage();
    }
}
