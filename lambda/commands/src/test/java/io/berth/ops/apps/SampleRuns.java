package io.berth.ops.apps;

import io.berth.code.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs tests of {@link SampleProject}s side by side, since each mostly waits for a tool. */
final class SampleRuns implements BeforeAllCallback, AfterAllCallback {
    private static final int MAX_THREADS = 4;

    /** JUnit's own timeout does not cover dynamic tests. */
    private static final long TIMEOUT_MINUTES = 5;

    private ExecutorService threads;
    private SampleRegistry registry;
    private Path scratch;

    interface Check {
        void run() throws IOException;
    }

    @Override
    public void beforeAll(final ExtensionContext context) throws IOException {
        scratch = Files.createTempDirectory("berth-samples").toRealPath();
        registry = new SampleRegistry();
        threads =
                Executors.newFixedThreadPool(
                        Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors()));
    }

    /** Queues the check, and returns a test that waits for its outcome. */
    DynamicTest start(final String name, final Check check) {
        final Future<?> outcome =
                threads.submit(
                        () -> {
                            check.run();
                            return null;
                        });
        return DynamicTest.dynamicTest(
                name,
                () -> {
                    try {
                        outcome.get(TIMEOUT_MINUTES, TimeUnit.MINUTES);
                    } catch (final ExecutionException failure) {
                        throw failure.getCause();
                    } finally {
                        outcome.cancel(true);
                    }
                });
    }

    /** Writes the files to a new directory, for a user whose caches are all empty. */
    Checkout checkOut(final SampleProject project, final Map<String, String> files)
            throws IOException {
        final Map<String, String> variables = registry.variables();
        // This holds only the bytecode of npm, pnpm and Yarn, which then start sooner.
        variables.put("NODE_COMPILE_CACHE", scratch.resolve("bytecode").toString());
        return new Checkout(
                Files.createTempDirectory(scratch, project.name()), project, files, variables);
    }

    @Override
    public void afterAll(final ExtensionContext context) throws InterruptedException {
        threads.shutdownNow();
        threads.awaitTermination(1, TimeUnit.MINUTES);
        registry.close();
        FileTrees.discard(scratch);
    }
}
