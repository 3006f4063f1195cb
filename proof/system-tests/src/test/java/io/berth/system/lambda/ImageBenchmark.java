package io.berth.system.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.bench.latency.PairedRatio;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.front.HttpCaller;
import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import io.berth.testing.LoopbackRegistry;
import io.berth.testing.Program;
import io.berth.testing.TestImages;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.GetFunctionConfigurationResponse;
import software.amazon.awssdk.services.lambda.model.LastUpdateStatus;
import software.amazon.awssdk.services.lambda.model.PackageType;

/**
 * Measures what a 2 GiB image costs. It runs only when it is named;
 * docs/lambda/reference/performance.md has the command and the method. It needs about 15 GB of
 * temporary space.
 */
class ImageBenchmark {
    private static final int FILES = 8_192;
    private static final int FILE_BYTES = 256 << 10;
    private static final int CALLERS = 8;
    private static final double CALLS_PER_SECOND = 200;
    private static final int ROUNDS = 21;
    private static final int WARM_CALLS = 500;
    private static final String HANDLER = "def handler(event, context): return 1\n";

    @TempDir private Path directory;
    private TestCluster cluster;
    private LambdaClient lambda;
    private int coldFunctions;

    @Test
    @Timeout(3_600)
    void measure() throws Exception {
        // Other tests turn the optimising compiler off in their clusters.
        System.clearProperty("io.berth.short.lived");
        final Path layout = largeImage();
        final LocalClusterContext context =
                new LocalClusterContext()
                        .workers(1)
                        .frontEnds(1)
                        .workerProperty("berth.worker.spares", "0");
        try (LoopbackRegistry registry = LoopbackRegistry.start(directory);
                TestCluster started = TestCluster.of(ImageFunctionsTest.allow(context, registry))) {
            cluster = started;
            lambda = cluster.sdk(0);
            final String first = registry.push(layout, "app:1");
            TestImages.addLayer(layout, "var/task", Map.of("app.py", HANDLER + "# changed\n"));
            final String second = registry.push(layout, "app:2");
            Program.of("sync").in(directory).ok();
            writeZipCode();
            createZip("zip");
            IntStream.range(0, 60).forEach(i -> warmMs("zip"));
            final double before = p99During("before", () -> cluster.pass(Duration.ofSeconds(30)));
            final double during = p99During("deployment", () -> createImage("image", first));
            final double after = p99During("after", () -> cluster.pass(Duration.ofSeconds(30)));
            print("p99 during the deployment / without: %.2f", 2 * during / (before + after));
            p99During(
                    "new top layer",
                    () -> {
                        lambda.updateFunctionCode(it -> it.functionName("image").imageUri(second));
                        awaitImage("image");
                    });
            compare("warm", this::warmMs);
            compare("cold", kind -> coldMs(kind, second));
        }
    }

    /** Half of each file is random, so that it compresses about as well as a program. */
    private Path largeImage() throws IOException {
        final Path layout = TestImages.python(directory, Map.of("app.py", HANDLER), "app.handler");
        final SplittableRandom random = new SplittableRandom(52);
        final byte[] noise = new byte[FILE_BYTES / 2];
        final Path data = Files.createDirectory(directory.resolve("data"));
        for (int i = 0; i < FILES; i++) {
            random.nextBytes(noise);
            Files.write(data.resolve("file-" + i), Arrays.copyOf(noise, FILE_BYTES));
        }
        Program.of("tar --remove-files -cf data.tar data").in(directory).ok();
        Program.of("umoci raw add-layer --image .", directory.resolve("data.tar")).in(layout).ok();
        Files.delete(directory.resolve("data.tar"));
        return layout;
    }

    /** The zip has the same interpreter, client and handler as the image. */
    private void writeZipCode() throws IOException {
        final Path code = Files.createDirectory(directory.resolve("zip"));
        try (InputStream client = TestImages.class.getResourceAsStream("image_client.py")) {
            Files.writeString(
                            code.resolve("bootstrap"),
                            "#!/usr/bin/python3 -S\nimport sys; sys.argv.append('app.handler')\n"
                                    + new String(client.readAllBytes(), UTF_8))
                    .toFile()
                    .setExecutable(true);
        }
        Files.writeString(code.resolve("app.py"), HANDLER);
    }

    private void createZip(final String name) {
        cluster.berthByAddress()
                .ok(
                        "functions create " + name + " --runtime provided --memory 128 --code",
                        directory.resolve("zip"));
    }

    private void createImage(final String name, final String uri) {
        lambda.createFunction(
                it ->
                        it.functionName(name)
                                .role("arn:aws:iam::000000000000:role/r")
                                .packageType(PackageType.IMAGE)
                                .imageConfig(
                                        config ->
                                                config.entryPoint(
                                                        "/usr/bin/python3",
                                                        "-S",
                                                        "/var/runtime/image_client.py"))
                                .code(code -> code.imageUri(uri)));
        awaitImage(name);
    }

    private void awaitImage(final String name) {
        GetFunctionConfigurationResponse shown;
        do {
            cluster.pass(Duration.ofSeconds(1));
            shown = lambda.getFunctionConfiguration(it -> it.functionName(name));
        } while (shown.lastUpdateStatus() == LastUpdateStatus.IN_PROGRESS);
        assertEquals(LastUpdateStatus.SUCCESSFUL, shown.lastUpdateStatus(), shown::toString);
    }

    private double p99During(final String name, final Runnable work) {
        final AtomicBoolean isOver = new AtomicBoolean();
        final Recorder latencies = new Recorder(3);
        final List<CompletableFuture<Void>> callers =
                IntStream.range(0, CALLERS)
                        .mapToObj(
                                seed ->
                                        CompletableFuture.runAsync(
                                                () -> callAtRandom(seed, isOver, latencies),
                                                task -> new Thread(task).start()))
                        .toList();
        final long fromNs = System.nanoTime();
        try {
            work.run();
        } finally {
            isOver.set(true);
        }
        callers.forEach(CompletableFuture::join);
        final Histogram all = latencies.getIntervalHistogram();
        final double p99 = all.getValueAtPercentile(99) / 1e6;
        print(
                "%s: %.0f s, %d calls, p50 %.2f ms, p99 %.2f ms",
                name,
                Harness.msSince(fromNs) / 1e3,
                all.getTotalCount(),
                all.getValueAtPercentile(50) / 1e6,
                p99);
        return p99;
    }

    /** A call counts from the time at which it was due. */
    private void callAtRandom(
            final int seed, final AtomicBoolean isOver, final Recorder latencies) {
        final Random random = new Random(seed);
        try (HttpCaller caller = caller("zip")) {
            for (long dueNs = System.nanoTime(); !isOver.get(); ) {
                dueNs += (long) (random.nextExponential() * CALLERS / CALLS_PER_SECOND * 1e9);
                while (dueNs - System.nanoTime() > 0) {
                    LockSupport.parkNanos(dueNs - System.nanoTime());
                }
                caller.call();
                latencies.recordValue(System.nanoTime() - dueNs);
            }
        }
    }

    private void compare(final String name, final ToDoubleFunction<String> milliseconds) {
        final List<String> functions = List.of("image", "zip");
        final double[][] ms = new double[2][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            for (final int side : List.of(round % 2, 1 - round % 2)) {
                ms[side][round] = milliseconds.applyAsDouble(functions.get(side));
            }
        }
        print(
                "%s call: image %s ms, zip %s ms, ratio %s",
                name,
                PairedRatio.of(ms[0]).text(),
                PairedRatio.of(ms[1]).text(),
                PairedRatio.of(ms[0], ms[1]).text());
    }

    private double warmMs(final String function) {
        return medianMs(function, WARM_CALLS);
    }

    /** Only a new function is certainly cold: a changed one gets a sandbox in advance. */
    private double coldMs(final String kind, final String uri) {
        final String name = "cold-" + ++coldFunctions;
        if (kind.equals("image")) {
            createImage(name, uri);
        } else {
            createZip(name);
        }
        cluster.pass(Duration.ofMillis(600));
        final double ms = medianMs(name, 1);
        lambda.deleteFunction(it -> it.functionName(name));
        return ms;
    }

    private double medianMs(final String function, final int calls) {
        try (HttpCaller caller = caller(function)) {
            return PairedRatio.medianOf(
                    IntStream.range(0, calls)
                            .mapToDouble(
                                    i -> {
                                        final long fromNs = System.nanoTime();
                                        caller.call();
                                        return (System.nanoTime() - fromNs) / 1e6;
                                    }));
        }
    }

    private HttpCaller caller(final String function) {
        return new HttpCaller(HttpCaller.invocations(cluster.url(0), function));
    }

    private static void print(final String format, final Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
