package io.berth.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeLogTest {
    private static final int SERVICE = 0;
    private static final int MODULE = ConsensusModule.Configuration.SERVICE_ID;

    @TempDir private Path dir;

    @Test
    void shouldKeepTheNewestSnapshotsAndTheOneThatIsBeingRecorded() {
        try (RecordingLog log = new RecordingLog(dir.toFile(), true)) {
            log.appendTerm(1, 0, 0, 0);
            for (int i = 1; i <= 3; i++) {
                log.appendSnapshot(10 * i, 0, 0, 1_000 * i, 0, SERVICE);
                log.appendSnapshot(10 * i + 1, 0, 0, 1_000 * i, 0, MODULE);
            }
            log.appendSnapshot(40, 0, 0, 4_000, 0, SERVICE);
        }

        assertEquals(List.of(3_000L, 2_000L, 1_000L), NodeLog.snapshots(dir));
        assertEquals(20, NodeLog.firstKeptRecording(dir));
    }
}
