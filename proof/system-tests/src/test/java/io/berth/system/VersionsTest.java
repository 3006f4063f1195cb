package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.oneNode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionSettings;
import io.berth.client.InvocationResult;
import io.berth.client.protocol.EndReason;
import io.berth.concurrent.Await;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.Signal;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CodeContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands for versions on a real cluster, beside a client that books. */
@Tag("long")
@Tag("concurrent")
@Timeout(180)
class VersionsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** With a qualifier it is longer than a name may be. */
    private static final String NAME = "f".repeat(64);

    private TestCluster cluster;

    @Test
    void shouldShiftCallsBetweenVersionsAndBackOverARestart(@TempDir final Path directory)
            throws IOException {
        try (TestCluster started = TestCluster.of(oneNode())) {
            cluster = started;
            berth(0, "create @ --memory 64 --reserved 2", "is at revision 1");
            berth(1, "rollback @", "nothing to go back to");
            berth(0, "publish @ --alias live", "@:live goes to version 1");
            berth(0, "set @ --memory 96", "memory is 96 MB");
            berth(1, "alias @ live 2", "no published version 2");
            berth(0, "publish @", "published as @:2");
            berth(0, "publish @", "has not changed since @:2");
            berth(0, "list", "REVISION");
            berth(0, "describe @:2", "@:2, revision");
            assertEquals(0, toSecond(100));
            berth(0, "alias @ live 1 2=10%", "1 (90%) and 2 (10%)");
            assertTrue(Await.until(LIMIT, () -> toSecond(20) > 0));
            assertEquals(100, toSecond(1_000), 5);
            assertTrue(Await.until(LIMIT, () -> cluster.status().bookings().laterRuns() > 0));
            berth(1, "delete @:2", "aliases elsewhere: live");
            berth(1, "set @:2 --memory 1", "only 'set --provisioned'");
            berth(0, "set @:2 --provisioned 1", "provisioned concurrency is 1");
            berth(1, "alias @ live --provisioned 2", "would exceed the concurrency limit");
            cluster.restartNodes(Signal.TERM);
            berth(0, "versions @", "1 (90%) and 2 (10%)");
            berth(0, "rollback @:live", "goes to version 1");
            assertTrue(Await.until(LIMIT, () -> toSecond(100) == 0));
            berth(0, "rollback @", "memory is 64 MB, was 96 MB");
            berth(0, "rollback @ --to 2", "memory is 96 MB, was 64 MB");
            berth(0, "delete @:2", "is deleted");
            berth(0, "delete @:live", "is deleted");
            assertTrue(Await.until(LIMIT, () -> call().reason() == EndReason.UNKNOWN_FUNCTION));
            refuseTheWayBackToAnOverwrittenJar(directory.resolve("f.jar"));
            cluster.assertSound();
        }
    }

    private void refuseTheWayBackToAnOverwrittenJar(final Path jar) throws IOException {
        final AdminSession operator = cluster.newOperator();
        for (final String content : List.of("first", "second")) {
            final String code =
                    CodeContent.add(
                            jar + "#Handler", CodeContent.of(Files.writeString(jar, content)));
            operator.createFunction(
                    FunctionSettings.defaults(TENANT, NAME)
                            .with(
                                    s -> {
                                        s.kind = SandboxKind.HANDLER;
                                        s.code = code;
                                    }));
        }
        berth(0, "publish @", "leave that file as it is");
        berth(1, "rollback @", "was overwritten");
        Files.writeString(jar, "first");
        berth(0, "rollback @", "is rolled back to its previous revision");
    }

    private InvocationResult call() {
        return cluster.invoke(NAME + ":live", Duration.ZERO, LIMIT).join();
    }

    /** Of so many calls, those that version 1 has not answered. */
    private int toSecond(final int calls) {
        return (int)
                Stream.generate(this::call)
                        .limit(calls)
                        .filter(result -> !result.isOk() || result.version() != 1)
                        .count();
    }

    private void berth(final int exitCode, final String command, final String part) {
        cluster.berthByAddress()
                .expect(exitCode, "functions " + command.replace("@", NAME), "--tenant", TENANT)
                .has(part.replace("@", NAME));
    }
}
