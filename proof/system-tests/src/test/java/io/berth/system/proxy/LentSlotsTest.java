package io.berth.system.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.front.BerthFrontEnd;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalFrontEnds;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.partition.LinkCuts;
import io.berth.proof.partition.NetworkNamespaces;
import io.berth.system.Callers;
import io.berth.system.TestCluster;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.agrona.CloseHelper;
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
    private static final String APART = "front-end-apart";
    private static final List<Integer> SLOTS = List.of(1, 1, 3);

    private final AtomicIntegerArray open = new AtomicIntegerArray(SLOTS.size());
    private final AtomicIntegerArray most = new AtomicIntegerArray(SLOTS.size());
    private final AtomicIntegerArray served = new AtomicIntegerArray(FRONT_ENDS);
    private final CountDownLatch allHeld =
            new CountDownLatch(SLOTS.stream().mapToInt(Integer::intValue).sum());

    private TestCluster cluster;
    private NetworkNamespaces network;

    @AfterEach
    void stop() {
        CloseHelper.closeAll(cluster, network);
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
        final int frontEnd = random.nextInt(cluster.local().frontEnds().processes().size());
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

    private void start(final LocalClusterContext context, final String host) throws IOException {
        cluster = TestCluster.of(context.workers(1).separate(true));
        cluster.local().frontEnds().awaitReady();
        for (int i = 0; i < SLOTS.size(); i++) {
            final int index = i;
            final Wire.Server server =
                    cluster.own(new Wire.Server(host, caller -> serve(index, caller)));
            cluster.berthByAddress()
                    .ok(
                            "servers attach pool --timeout 3s --health /up --slots",
                            SLOTS.get(i),
                            server.address());
        }
        cluster.berthByAddress().ok("routes add pool ANY $default pool --sticky header.X-User");
    }

    @Test
    void shouldNeitherExceedNorLoseASlotWhileLeadersAndFrontEndsFail() throws Exception {
        start(TestCluster.productionNodes().frontEnds(FRONT_ENDS), "127.0.0.1");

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

        assertAllSlotsServeAndNoMore();
    }

    /** The front end that is cut off still has callers, and still reaches the servers. */
    @Test
    void shouldNeitherExceedNorLoseASlotWhileAFrontEndIsCutOff() throws Exception {
        Program.require("curl");
        final Optional<String> reason = NetworkNamespaces.unavailable();
        assumeTrue(reason.isEmpty(), () -> "skipped: " + reason.orElseThrow());
        network = NetworkNamespaces.create(List.of("node-0", APART));
        start(
                TestCluster.oneNode().frontEnds(2).places(network.placesOf("")),
                network.host(NetworkNamespaces.OUTSIDE));
        final LocalProcess frontEnd =
                cluster.local()
                        .addClient(
                                APART,
                                BerthFrontEnd.class.getName(),
                                List.of("-XX:TieredStopAtLevel=1"),
                                false,
                                Map.of());
        Files.copy(
                LocalFrontEnds.settingsIn(cluster.directory()),
                frontEnd.directory().resolve("client.properties"),
                StandardCopyOption.REPLACE_EXISTING);
        cluster.local().start(frontEnd);
        final LinkCuts links = LinkCuts.in(network);

        try (Callers apart = Callers.of(4, this::callApart)) {
            try (Callers others = Callers.of(8, this::call)) {
                awaitProgress(0, 1, 2);
                links.cut(APART, "node-0");
                awaitProgress(0, 1);
            }
            cluster.awaitNothingHeld();
            try (Callers others = Callers.of(8, this::call)) {
                awaitProgress(0, 1);
                links.healAll();
                awaitProgress(0, 1, 2);
            }
        }

        assertAllSlotsServeAndNoMore();
    }

    /** That front end has the first one's port, on the loopback address of its own namespace. */
    private void callApart() {
        final String curl =
                String.join(" ", network.launcher(APART))
                        + " curl --silent --noproxy * --max-time 1 -H";
        final String body =
                Program.of(curl, "Host: pool.default.localhost", cluster.url(0) + "/[1-10]")
                        .run()
                        .out();
        served.addAndGet(2, body.matches("(ok)+") ? body.length() / 2 : 0);
    }

    private void assertAllSlotsServeAndNoMore() throws IOException {
        cluster.awaitNothingHeld();
        final List<Wire> holders = new ArrayList<>();
        for (long i = allHeld.getCount(); i > 0; i--) {
            holders.add(
                    cluster.own(Wire.request(cluster.port((int) i % 2), "pool", "GET /hold", "")));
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
