package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionSettings;
import io.berth.front.FrontEndSettings;
import io.berth.front.access.AccessKey;
import io.berth.front.access.AccessKeys;
import io.berth.ops.local.LocalFrontEnds;
import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import io.berth.testing.Zip;
import io.berth.wire.Identity;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.LambdaClientBuilder;
import software.amazon.awssdk.services.lambda.model.LambdaException;
import software.amazon.awssdk.services.lambda.model.TooManyRequestsException;

/** Two tenants share a front end. No client retries, so a single refusal fails the test. */
@Tag("long")
class NoisyTenantTest {
    private static final int BODY_MEMORY_MIB = 16;
    private static final int LISTERS = 24;
    private static final int BURSTERS = 12;
    private static final int FUNCTIONS = 50;
    private static final long CALL_PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Large enough to need memory for bodies. */
    private static final SdkBytes PAYLOAD = SdkBytes.fromUtf8String('"' + "x".repeat(20_000) + '"');

    @Test
    void shouldServeFourCallsASecondDuringAnotherTenantsBurstSlowUploadsAndListing(
            @TempDir final Path directory) throws Exception {
        final AccessKeys keys = AccessKeys.loadOrMake(directory.resolve(AccessKeys.FILE_NAME));
        final AccessKey quietKey = keys.add("default");
        final AccessKey noisyKey = keys.add("noisy");
        try (TestCluster cluster =
                TestCluster.of(
                        oneNode()
                                .workerMemoryMb(512)
                                .frontEnds(1)
                                .frontEndProperty(FrontEndSettings.DRAIN, "1s")
                                .frontEndProperty(
                                        FrontEndSettings.ACCESS_KEYS, keys.file().toString())
                                .frontEndProperty(
                                        "berth.front.body.memory", BODY_MEMORY_MIB + "m"))) {
            letFrontEndServeBoth(cluster);
            final LambdaClient quiet = client(cluster, quietKey);
            final LambdaClient noisy = client(cluster, noisyKey);
            for (int i = 0; i < FUNCTIONS; i++) {
                cluster.operator().createFunction(FunctionSettings.defaults("noisy", "f" + i));
            }
            deploy(quiet, "echo", "return event");
            deploy(noisy, "sleep", "__import__('time').sleep(event)");
            call(quiet, 1);

            stallUploads(cluster, noisyKey);
            cluster.await("the noisy tenant's memory to be used up", () -> isThrottled(noisy));
            callDuringBurstAndListing(cluster, quiet, noisy);

            assertTrue(isThrottled(noisy), "the uploads did not last");
        }
    }

    private static void letFrontEndServeBoth(final TestCluster cluster) {
        final Identity key =
                Identity.load(
                        FrontEndSettings.load(
                                        LocalFrontEnds.settingsIn(cluster.directory()), line -> {})
                                .keyFile());
        cluster.berth()
                .ok(
                        "keys add front-end "
                                + key.publicKey()
                                + " --role owner --tenants default,noisy");
        // The changed key has ended its session.
        cluster.frontEnd(0).stop(Harness.LIMIT);
        cluster.restartFrontEnds();
    }

    private static LambdaClient client(final TestCluster cluster, final AccessKey key) {
        final LambdaClientBuilder builder =
                TestCluster.pointed(LambdaClient.builder(), cluster.url(0), key);
        builder.overrideConfiguration(
                builder.overrideConfiguration().toBuilder()
                        .retryStrategy(AwsRetryStrategy.doNotRetry())
                        .build());
        return cluster.own(builder.build());
    }

    private static void deploy(
            final LambdaClient client, final String name, final String statement) {
        final Zip zip = Zip.of("app.py", "def handler(event, context):\n    " + statement + "\n");
        final SdkBytes code = SdkBytes.fromByteArray(zip.bytes());
        client.createFunction(ClientScripts.function(name, "python3.11", "app", code).build());
    }

    private static void call(final LambdaClient client, final int calls) {
        for (int i = 0; i < calls; i++) {
            final long startNs = System.nanoTime();
            assertEquals(
                    PAYLOAD,
                    client.invoke(call -> call.functionName("echo").payload(PAYLOAD)).payload());
            LockSupport.parkNanos(startNs + CALL_PERIOD_NS - System.nanoTime());
        }
    }

    /** Each upload lacks its last byte. Its signature would be checked only after that. */
    private static void stallUploads(final TestCluster cluster, final AccessKey key)
            throws IOException {
        final URI url = URI.create(cluster.url(0));
        final int length = 1 << 20;
        final String head =
                "POST /2015-03-31/functions HTTP/1.1\r\nContent-Length: %s\r\nAuthorization: AWS4-HMAC-SHA256 Credential=%s/20260101/local/lambda/aws4_request, SignedHeaders=host, Signature=0\r\n\r\n"
                        .formatted(length, key.id());
        for (int i = 0; i < BODY_MEMORY_MIB; i++) {
            cluster.own(new Socket(url.getHost(), url.getPort()))
                    .getOutputStream()
                    .write((head + " ".repeat(length - 1)).getBytes(UTF_8));
        }
    }

    private static boolean isThrottled(final LambdaClient client) {
        return assertThrows(
                        LambdaException.class,
                        () -> client.invoke(call -> call.functionName("none").payload(PAYLOAD)))
                instanceof TooManyRequestsException;
    }

    /**
     * A call of the burst holds its sandbox for longer than a call of the other tenant may wait.
     */
    private static void burstOnce(final LambdaClient noisy) {
        try {
            noisy.invoke(call -> call.functionName("sleep").payload(SdkBytes.fromUtf8String("59")));
        } catch (final TooManyRequestsException ex) {
            LockSupport.parkNanos(CALL_PERIOD_NS / 5);
        } catch (final SdkClientException ignored) {
            // The SDK stops waiting after 30 s, or the test has ended.
        }
    }

    /** The worker has memory for four sandboxes, and the quiet tenant keeps one of them. */
    private static boolean isWorkerFull(final TestCluster cluster) {
        return cluster.operator().describeFunction("noisy", "sleep").busy() >= 3;
    }

    private static void callDuringBurstAndListing(
            final TestCluster cluster, final LambdaClient quiet, final LambdaClient noisy)
            throws Exception {
        final ExecutorService threads = Executors.newFixedThreadPool(LISTERS + BURSTERS);
        final AtomicBoolean isNoisy = new AtomicBoolean(true);

        final Runnable lister =
                () -> {
                    while (isNoisy.get()) {
                        assertEquals(
                                5,
                                noisy.listFunctions(page -> page.maxItems(5)).functions().size());
                    }
                };
        final Runnable burster =
                () -> {
                    while (isNoisy.get()) {
                        burstOnce(noisy);
                    }
                };
        final List<Future<?>> listers = new ArrayList<>();
        try {
            noisy.listFunctions(page -> page.maxItems(5));
            for (int i = 0; i < BURSTERS; i++) {
                threads.execute(burster);
            }
            cluster.await(
                    "the burst to fill the worker",
                    () -> {
                        call(quiet, 1);
                        return isWorkerFull(cluster);
                    });
            for (int i = 0; i < LISTERS; i++) {
                listers.add(threads.submit(lister));
            }

            call(quiet, 24);
            assertTrue(isWorkerFull(cluster), "the burst did not last");
            assertEquals(1, quiet.listFunctions().functions().size());
            isNoisy.set(false);
            for (final Future<?> one : listers) {
                one.get(Harness.LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
        } finally {
            isNoisy.set(false);
            threads.shutdownNow();
        }
    }
}
