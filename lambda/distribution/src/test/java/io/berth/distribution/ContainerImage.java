package io.berth.distribution;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.testing.Eventually;
import io.berth.testing.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * An image that buildah builds in a directory, and that runc runs. Only the build uses the network.
 */
record ContainerImage(Path directory) {
    private static final Path STEPS = Path.of("src/test/resources/container.bash").toAbsolutePath();

    /** {@code context} is the directory with the Containerfile. */
    void build(final Path context) {
        Program.requireAll("buildah", "runc", "umoci", "mmdebstrap", "jq");
        assumeTrue("root".equals(System.getProperty("user.name")), "this test needs root");
        step("build", context.toAbsolutePath().toString()).within(Duration.ofMinutes(15)).ok();
    }

    Program step(final String... arguments) {
        return Program.of("bash -c", "source \"$0\"; \"$@\"", STEPS, List.of(arguments))
                .in(directory)
                .within(Installation.LIMIT);
    }

    String inside(final String commands) {
        return step("inside", commands).ok();
    }

    String log() {
        return Program.of("cat log").in(directory).ok();
    }

    void awaitInLog(final String text) {
        Eventually.await(
                Installation.LIMIT,
                () -> text + " in " + log(),
                () -> LockSupport.parkNanos(500_000_000),
                () -> log().contains(text));
    }
}
