package io.berth.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.client.BerthClient;
import io.berth.client.InvocationFuture;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.proof.harness.Harness;
import io.berth.testing.Output;
import io.berth.testing.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Lambda's own runtime client for Node, from npm, on a real cluster. */
@Tag("long")
@Timeout(300)
@Tag("concurrent")
@ExtendWith(SharedCluster.class)
class OfficialNodeClientTest {
    private static final Path BUILD =
            Path.of("src/test/resources/functions/node-client/build.sh").toAbsolutePath();
    private static final int NO_PACKAGES = 77;
    private static final int SLOTS = 8;

    @Test
    void shouldRunTenThousandCallsEightAtOnce(
            @TempDir final Path directory, final TestCluster cluster) {
        build(directory);
        cluster.berth()
                .ok(
                        "functions create double --runtime provided --memory 512 --env AWS_LAMBDA_NODEJS_WORKER_COUNT=1",
                        "--per-sandbox=" + SLOTS,
                        "--reserved=" + SLOTS,
                        "--code=" + directory.resolve("code"));
        final BerthClient client = cluster.client();

        for (int from = 0; from < 10_000; from += SLOTS) {
            final List<InvocationFuture> calls =
                    IntStream.range(from, from + SLOTS)
                            .mapToObj(event -> call(client, event))
                            .toList();
            for (int i = 0; i < SLOTS; i++) {
                final InvocationResult result = calls.get(i).join();
                assertEquals(Integer.toString(2 * (from + i)), result.text(), result::toString);
            }
        }
    }

    private static InvocationFuture call(final BerthClient client, final int event) {
        return client.invoke(
                "default/double",
                Integer.toString(event).getBytes(UTF_8),
                InvokeOptions.defaults().withDeadline(Harness.LIMIT));
    }

    private static void build(final Path directory) {
        Program.requireAll("npm", "g++", "xz", "curl");
        assumeTrue(
                Files.exists(Path.of("/usr/include/node")),
                "the system's Node and its headers are not installed");
        final Output build = Program.of("bash", BUILD).in(directory).run();
        assumeTrue(build.code() != NO_PACKAGES, build::text);
        build.exits(0);
    }
}
