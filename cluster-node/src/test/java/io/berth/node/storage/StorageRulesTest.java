package io.berth.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.cluster.NodeStorage.Level;
import io.berth.cluster.StoragePolicy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageRulesTest {
    private static final long MB = 1 << 20;
    private static final long LOW = 64 * MB;
    private static final long SEGMENT = 16 * MB;
    private static final long HOUR = 3_600_000_000_000L;
    private static final long SNAPSHOT = 4 * MB;
    private static final StoragePolicy POLICY = new StoragePolicy(256 * MB, 6 * HOUR, 1_024 * MB);

    private final StorageRules rules = new StorageRules(LOW, SEGMENT, 1);

    @Test
    void shouldWarnLongBeforeItHoldsCallsBack() {
        assertEquals(Level.AMPLE, rules.level(16 * LOW, SNAPSHOT));
        assertEquals(Level.SHORT, rules.level(16 * LOW - 1, SNAPSHOT));
        assertEquals(Level.SHORT, rules.level(LOW, SNAPSHOT));
        assertEquals(Level.LOW, rules.level(LOW - 1, SNAPSHOT));
    }

    @Test
    void shouldHoldCallsBackWhileThereIsRoomForTwoMoreSnapshots() {
        final long large = 500 * MB;
        final long wanted = rules.wantedForSnapshot(large);
        assertTrue(wanted > large);
        assertEquals(Level.LOW, rules.level(2 * wanted - 1, large));
        assertEquals(Level.SHORT, rules.level(2 * wanted, large));
    }

    @Test
    void shouldTakeASnapshotByTheLengthOfTheLogOrByTime() {
        final long free = 100_000 * MB;
        final List<Long> one = List.of(1_000 * MB);
        assertFalse(due(free, one, 1_256 * MB - 1, 0));
        assertTrue(due(free, one, 1_256 * MB, 0));
        assertFalse(due(free, one, 1_001 * MB, 6 * HOUR - 1));
        assertTrue(due(free, one, 1_001 * MB, 6 * HOUR));
        assertFalse(due(free, one, 1_001 * MB - 1, 1_000 * HOUR), "hardly a log");
        assertTrue(due(free, List.of(), 256 * MB, 0), "the first");
    }

    @Test
    void shouldFreeAllThatCanBeWhereTheDiskIsLow() {
        final long free = LOW / 2;
        List<Long> snapshots = List.of();
        int taken = 0;
        final long position = 500 * MB;
        while (due(free, snapshots, position, 0)) {
            final List<Long> next = new ArrayList<>(snapshots);
            next.add(0, position);
            snapshots = next;
            taken++;
        }
        assertEquals(2, taken);
        assertEquals(position - free / 4, rules.purgeTo(POLICY, free, snapshots, position));
    }

    @Test
    void shouldKeepTheLogThatAMemberMayLackWhileThereIsRoom() {
        final List<Long> snapshots = List.of(4_900 * MB, 4_700 * MB, 4_500 * MB);
        assertEquals(3_976 * MB, rules.purgeTo(POLICY, 20_000 * MB, snapshots, 5_000 * MB));
        assertEquals(4_700 * MB, rules.purgeTo(POLICY, 1_000 * MB, snapshots, 5_000 * MB));
        assertEquals(0, rules.purgeTo(POLICY, 0, List.of(4_900 * MB), 5_000 * MB), "one snapshot");
    }

    /**
     * More than a month at 1,000 calls a second of 0.25 kB each, on disks of any size, by one node
     * or three on the same disk.
     */
    @ParameterizedTest
    @CsvSource({"400, 1", "400, 3", "2000, 3", "20000, 1", "20000, 3", "1000000, 3"})
    void shouldNeverFillADisk(final long diskMb, final int nodes) {
        final StorageRules those = new StorageRules(LOW, SEGMENT, nodes);
        final long disk = diskMb * MB;
        final List<Long> snapshots = new ArrayList<>();
        final StoragePolicy policy = StoragePolicy.DEFAULT;
        long start = 0;
        long purgedTo = -1;
        long least = disk;
        for (long position = 0; position < 700_000 * MB; position += 2 * MB) {
            final int held = Math.min(NodeLog.KEPT_SNAPSHOTS, snapshots.size());
            final long free = disk - nodes * (position - start + held * SNAPSHOT);
            least = Math.min(least, free);
            final Level level = those.level(free, SNAPSHOT);
            if (free >= those.wantedForSnapshot(SNAPSHOT)
                    && those.isSnapshotDue(policy, level, free, snapshots, position, 0)) {
                snapshots.add(0, position);
                purgedTo = -1;
            }
            final long to = those.purgeTo(policy, free, snapshots, position);
            if (those.isPurgeDue(level, purgedTo, to)) {
                start = Math.max(start, to - to % SEGMENT);
                purgedTo = to;
            }
        }
        assertTrue(least >= LOW, "only " + least / MB + " MiB were free of " + diskMb);
        assertTrue(
                disk - least <= nodes * 2_400 * MB,
                (disk - least) / MB + " MiB were used of " + diskMb);
    }

    private boolean due(
            final long free, final List<Long> snapshots, final long position, final long sinceNs) {
        return rules.isSnapshotDue(
                POLICY, rules.level(free, SNAPSHOT), free, snapshots, position, sinceNs);
    }
}
