package io.berth.node.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.berth.cluster.Durability;
import io.berth.node.TestCluster;
import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MajoritySyncTest {
    private static final long POSITION = 4096;
    private static final long NEVER_NS = TimeUnit.DAYS.toNanos(1);

    private final Durability durability = new Durability();
    private final AtomicLong own = new AtomicLong(POSITION);
    private final AtomicLong questions = new AtomicLong();
    private final List<String> log = new CopyOnWriteArrayList<>();

    private final MajoritySync.Peer dead =
            position -> {
                throw new ConnectException();
            };

    private MajoritySync start(final long unreachableNs, final MajoritySync.Peer... peers) {
        durability.onChange(POSITION);
        durability.awaitLastChange();
        return new MajoritySync(durability, own::get, List.of(peers), unreachableNs, log::add);
    }

    private void awaitRelease() {
        TestCluster.await(
                30, () -> "the release", () -> {}, () -> durability.onMajority() == POSITION);
    }

    @Test
    void shouldWaitForASlowDiskAlthoughAnotherNodeIsDead() {
        final AtomicLong slow = new AtomicLong(POSITION - 1);
        try (MajoritySync ignored =
                start(
                        0,
                        dead,
                        position -> {
                            questions.incrementAndGet();
                            return slow.get();
                        })) {
            TestCluster.await(30, () -> "three questions", () -> {}, () -> questions.get() >= 3);
            assertEquals(POSITION - 1, durability.onMajority());

            slow.set(POSITION);

            awaitRelease();
            assertEquals(List.of(), log);
        }
    }

    @Test
    void shouldNotWaitForItsOwnDiskOnceTheOthersHaveSynced() {
        own.set(0);
        try (MajoritySync ignored = start(NEVER_NS, position -> position, position -> position)) {
            awaitRelease();
        }
    }

    @Test
    void shouldAcknowledgeNothingAndSayWhyUntilAMajorityCanBeReached() {
        final AtomicBoolean isOpen = new AtomicBoolean();
        final MajoritySync.Peer blocked =
                position -> {
                    questions.incrementAndGet();
                    return isOpen.get() ? position : dead.synced(position);
                };
        try (MajoritySync ignored = start(0, dead, blocked)) {
            TestCluster.await(
                    30, () -> "questions", () -> {}, () -> questions.get() >= 5 && !log.isEmpty());
            assertEquals(0, durability.onMajority());
            assertLinesMatch(
                    List.of("warning: no change is acknowledged.*open the TCP port.*"), log);

            isOpen.set(true);

            awaitRelease();
        }
    }

    @Test
    void shouldWaitForNodesThatAreStartingOrCannotSync() {
        final MajoritySync.Peer behind =
                position -> {
                    questions.incrementAndGet();
                    return 0;
                };
        try (MajoritySync ignored = start(0, behind, behind)) {
            TestCluster.await(30, () -> "questions", () -> {}, () -> questions.get() >= 5);

            assertEquals(0, durability.onMajority());
        }
    }
}
