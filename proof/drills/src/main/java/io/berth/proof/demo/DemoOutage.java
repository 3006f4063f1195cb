package io.berth.proof.demo;

import io.berth.client.FunctionSettings;
import io.berth.client.protocol.ClientSettings;
import io.berth.proof.harness.Harness;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.CallLog;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.load.LoadSchedule;
import io.berth.proof.load.LoadTally;
import io.berth.proof.load.OpenEndedRate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The demo's last part, which kills all nodes. It has its own load, because the trace's bursts need
 * new sandboxes, which only a leader can start.
 */
final class DemoOutage implements LoadSchedule {
    static final String TENANT = "outage";

    private static final Duration LENGTH = Duration.ofSeconds(10);
    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final Duration RUN_TIME = Duration.ofMillis(5);

    private static final int WARM_FUNCTIONS = 20;
    private static final int RATE = 40;

    private final LoadSchedule steady =
            OpenEndedRate.steady(RATE, WARM_FUNCTIONS, RUN_TIME.toNanos());
    private final Set<Integer> coldCalls = ConcurrentHashMap.newKeySet();
    private final CallLog calls = new CallLog();
    private final Harness harness;
    private final BackgroundLoad load;
    private volatile boolean areNodesDown;

    /** Creates the functions, starts their load, and waits until they are warm. */
    DemoOutage(final Harness harness) {
        this.harness = harness;
        final List<String> names =
                IntStream.rangeClosed(0, WARM_FUNCTIONS).mapToObj(i -> "function-" + i).toList();
        names.forEach(
                name -> harness.operator().createFunction(FunctionSettings.defaults(TENANT, name)));
        final ClientLoadTarget target =
                harness.connect(
                        ClientSettings.defaults().with(s -> s.standingBookings = true),
                        DEADLINE,
                        TENANT,
                        names);
        load = harness.own(new BackgroundLoad(this, target, DEADLINE, calls));
        harness.awaitBookings(TENANT, WARM_FUNCTIONS, 1);
        load.awaitMoreEnds(RATE, Harness.LIMIT);
    }

    OutageReport run() {
        harness.step(
                "next, %d s without any node, under a steady load: %d calls/s of %d warm functions, and one a second of a cold function",
                LENGTH.toSeconds(), RATE, WARM_FUNCTIONS);

        final long term = harness.leader().term();
        harness.killNodes();
        final long downNs = System.nanoTime();
        final int first = load.sent();
        areNodesDown = true;
        harness.pass(LENGTH);
        // Every call ends before a node returns, so no result can be owed to a leader.
        load.stop();
        final long lengthMs = Harness.msSince(downNs);

        harness.step("restarting all nodes");
        harness.cluster().nodes().forEach(harness.cluster()::start);
        harness.step("node %d is the leader", harness.awaitLeaderAfter(term));
        harness.awaitHealthy();
        harness.newOperator();
        final CallLog during = new CallLog();
        calls.where(call -> call.index() >= first).forEach(during);
        final LoadTally warm = during.tally(call -> !coldCalls.contains(call.index()));
        final LoadTally cold = during.tally(call -> coldCalls.contains(call.index()));
        return new OutageReport(
                lengthMs,
                load.sent() - first - cold.ended(),
                warm.completed(),
                cold.ended(),
                cold.rejected());
    }

    @Override
    public int functionIndex(final int i) {
        if (areNodesDown && i % (RATE + 1) == 0) {
            coldCalls.add(i);
            return WARM_FUNCTIONS;
        }
        return steady.functionIndex(i);
    }

    @Override
    public int size() {
        return steady.size();
    }

    @Override
    public long arrivalNs(final int i) {
        return steady.arrivalNs(i);
    }

    @Override
    public long runNs(final int i) {
        return steady.runNs(i);
    }

    @Override
    public void endAfter(final int count) {
        steady.endAfter(count);
    }
}
