package io.berth.system.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.system.Callers;
import io.berth.system.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Servers count their own requests, which come through three front ends and by Invoke, during
 * faults.
 */
@Tag("long")
@Timeout(300)
class LentSlotsTest {
    private static final int FRONT_ENDS = 3;
    private static final List<Integer> SLOTS = List.of(1, 1, 3);

    private final TestCluster cluster =
            TestCluster.of(
                    TestCluster.productionNodes().workers(1).frontEnds(FRONT_ENDS).separate(true));
    private final AtomicIntegerArray open = new AtomicIntegerArray(SLOTS.size());
    private final AtomicIntegerArray most = new AtomicIntegerArray(SLOTS.size());
    private final AtomicIntegerArray served = new AtomicIntegerArray(FRONT_ENDS);
    private final CountDownLatch allHeld =
            new CountDownLatch(SLOTS.stream().mapToInt(Integer::intValue).sum());

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void serve(final int server, final Wire caller) throws Exception {
        while (true) {
            final String head = caller.head();
            most.accumulateAndGet(server, open.incrementAndGet(server), Math::max);
            if (head.startsWith("GET /hold")) {
                allHeld.countDown();
                allHeld.await();
            } else {
                // This is the server's work, which the end of the test cuts short.
                allHeld.await(ThreadLocalRandom.current().nextInt(20), TimeUnit.MILLISECONDS);
            }
            open.decrementAndGet(server);
            caller.send("HTTP/1.1 200 OK|Content-Length: 2||ok");
        }
    }

    private void call() {
        final ThreadLocalRandom random = ThreadLocalRandom.current();
        final int frontEnd = random.nextInt(FRONT_ENDS);
        if (random.nextInt(10) == 0) {
            cluster.client().invoke("pool", new byte[0]).join();
            return;
        }
        final String key = random.nextBoolean() ? "X-User: " + random.nextInt(5) + "|" : "";
        try (Wire wire = Wire.request(cluster.port(frontEnd), "pool", "GET /", key)) {
            wire.socket.setSoTimeout(random.nextInt(4) == 0 ? 1 + random.nextInt(30) : 500);
            served.addAndGet(frontEnd, wire.head().startsWith("HTTP/1.1 200") ? 1 : 0);
        } catch (final IOException leftOrFailed) {
            // The caller has left, or its front end is down.
        }
    }

    private void awaitProgress(final int... frontEnds) {
        for (final int frontEnd : frontEnds) {
            final int before = served.get(frontEnd);
            cluster.await(
                    "responses from front end " + frontEnd,
                    () -> served.get(frontEnd) > before + 30);
        }
    }

    @Test
    void shouldNeitherExceedNorLoseASlotWhileLeadersAndFrontEndsFail() throws Exception {
        cluster.local().frontEnds().awaitReady();
        for (int i = 0; i < SLOTS.size(); i++) {
            final int index = i;
            final Wire.Server server = cluster.own(new Wire.Server(caller -> serve(index, caller)));
            cluster.berthByAddress()
                    .ok(
                            "servers attach pool --timeout 3s --health /up --slots",
                            SLOTS.get(i),
                            server.address());
        }
        cluster.berthByAddress().ok("routes add pool ANY $default pool --sticky header.X-User");

        try (Callers callers = Callers.of(12, this::call)) {
            awaitProgress(0, 1, 2);
            final int killed = leader();
            cluster.strike(Signal.KILL, cluster.node(killed));
            awaitProgress(0, 1, 2);
            cluster.startAgain(killed);
            cluster.strike(Signal.KILL, cluster.frontEnd(0));
            awaitProgress(1, 2);
            cluster.local().frontEnds().start();
            freezeUntilItsSlotsAreFree(cluster.frontEnd(1));
            final LocalProcess frozen = cluster.node(leader());
            cluster.strike(Signal.STOP, frozen);
            awaitProgress(0, 1, 2);
            cluster.strike(Signal.CONT, frozen);
            cluster.takeSnapshot();
            awaitProgress(0, 1, 2);
        }

        cluster.awaitNothingHeld();
        final List<Wire> holders = new ArrayList<>();
        for (long i = allHeld.getCount(); i > 0; i--) {
            holders.add(
                    cluster.own(
                            Wire.request(
                                    cluster.port((int) i % FRONT_ENDS), "pool", "GET /hold", "")));
        }
        for (final Wire holder : holders) {
            assertTrue(holder.head().startsWith("HTTP/1.1 200"), "all slots serve at once");
        }
        assertEquals(SLOTS.toString(), most.toString());
        cluster.assertSound();
    }

    private int leader() {
        return cluster.local().awaitLeader(Duration.ofSeconds(30));
    }

    /** Once it is thawed, the front end must not use the slots that others have got meanwhile. */
    private void freezeUntilItsSlotsAreFree(final LocalProcess frontEnd) {
        awaitProgress(1);
        cluster.stall(frontEnd, Duration.ofSeconds(12));
        awaitProgress(0, 1, 2);
    }
}
