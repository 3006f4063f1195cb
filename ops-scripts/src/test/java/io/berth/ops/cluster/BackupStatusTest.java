package io.berth.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.cluster.NodeStorage;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupStatusTest {
    private static String of(
            final long nowS,
            final long intervalS,
            final long first,
            final long second,
            final long failures) {
        return new BackupStatus(
                        Map.of(
                                0,
                                new NodeStorage.Backups(first, intervalS, 0),
                                2,
                                new NodeStorage.Backups(second, intervalS, failures)))
                .describe(Instant.ofEpochSecond(nowS));
    }

    @Test
    void shouldSayWhereTheNewestLiesAndWhatIsWrong() {
        final String newest = "backups: the newest is from 1970-01-01T00:01:00Z, on node 0";

        assertEquals(
                "backups: not enabled on any node (berth.backup.interval)", of(65, 0, 0, 0, 0));
        assertEquals("backups: none yet", of(65, 10, 0, 0, 0));
        assertEquals(newest + ", node 2", of(65, 10, 60, 60, 1));
        assertEquals(newest + ", node 2; the next is OVERDUE", of(81, 10, 60, 60, 0));
        assertEquals(
                newest + " ALONE; FAILED on node 2: see the node's log for the cause",
                of(65, 10, 60, 50, 1));
    }
}
