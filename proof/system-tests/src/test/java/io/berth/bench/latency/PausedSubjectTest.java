package io.berth.bench.latency;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.concurrent.Await;
import io.berth.proof.latency.Subjects;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("release")
@Tag("concurrent")
class PausedSubjectTest {
    /** After a pause of this length, an ordinary client seeks a second session. */
    private static final Duration PAUSE = Duration.ofSeconds(3);

    @Test
    void shouldKeepItsSessionWhileOtherSubjectsHaveTheirTurns(@TempDir final Path directory) {
        final Subject invoke =
                new Subjects()
                        .byName()
                        .get("invoke")
                        .create(new SubjectContext(directory, directory, 0, "dev"));
        try (SubjectGroup group = new SubjectGroup(invoke, directory)) {
            group.startServers();
            group.startLoader();
            group.stop();
            Await.until(PAUSE, () -> false);
            group.goOn();
            // A response on the old session would end the search, so the load starts later.
            Await.until(PAUSE.dividedBy(2), () -> false);

            assertTrue(group.run(Load.closed(Duration.ofSeconds(1).toNanos())).sent() > 0);
            invoke.check();
        }
    }
}
