package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.Placement;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.PlacedDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.workload.FunctionCatalog;
import io.berth.simulation.workload.Mix;
import io.berth.simulation.workload.RunScript;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A small world without random faults, in which a test makes one thing go wrong on purpose.
 * Everything is checked as always.
 */
public final class Scenario {
    static final String FUNCTION = "f0";
    static final long SEED = Long.getLong("berth.seed", 7);

    private final Simulation simulation;
    private final World world;
    private final List<List<Call>> log = new ArrayList<>();
    private final List<Call> outputs = new ArrayList<>();

    /**
     * @param prepare changes the world before any process starts.
     */
    Scenario(
            final SimulationSettings settings,
            final Consumer<World> prepare,
            final long runNs,
            final Tampering tampering) {
        simulation = new Simulation(settings, tampering);
        world = simulation.world();
        if (settings.bookings()) {
            world.clients.forEach(SimulatedClient::makePlain);
        }
        prepare.accept(world);
        runsTake(runNs);
        world.heart.observe(
                (entry, said, state) -> {
                    log.add(entry);
                    outputs.addAll(said);
                });
        simulation.begin();
        simulation.pass(SECOND);
        world.operator.createFunction(settings(FunctionSettings.NONE_RESERVED));
        simulation.pass(SECOND);
    }

    /** So many processes, and nothing that goes wrong by itself. */
    static SimulationSettings quiet(final int clients, final int workers) {
        return quiet(SEED, clients, workers);
    }

    static SimulationSettings quiet(final long seed, final int clients, final int workers) {
        return SimulationSettings.withSeed(seed)
                .withProcesses(clients, workers)
                .withMix(Mix.PLAIN)
                .withCpus(false)
                .withBookings(false)
                .withTransfers(false)
                .withoutFaults();
    }

    /** One client and this many workers; a run lasts this long. */
    static Scenario with(final int workers, final long runNs) {
        return with(workers, runNs, Tampering.NONE);
    }

    public static Scenario with(final int workers, final long runNs, final Tampering tampering) {
        return new Scenario(quiet(1, workers), world -> {}, runNs, tampering);
    }

    /** Clients that book. */
    static Scenario booking(
            final int clients, final int workers, final long runNs, final Tampering tampering) {
        return new Scenario(
                quiet(clients, workers).withBookings(true), world -> {}, runNs, tampering);
    }

    /** Two clients that book, one worker, and payloads of any length. */
    static Scenario transferring(final Tampering tampering) {
        return new Scenario(
                quiet(2, 1).withBookings(true).withTransfers(true),
                world -> {},
                10 * MS,
                tampering);
    }

    /** Runs that begin from now on last this long. */
    void runsTake(final long runNs) {
        world.script = new FixedRuns(runNs);
    }

    /** The next run of a function with a habit lasts this long. Returns when it has begun. */
    void nextRunTakes(final long runNs) {
        final FixedRuns runs = (FixedRuns) world.script;
        runs.onceNs = runNs;
        until(() -> runs.onceNs == 0, "a run to begin");
    }

    static FunctionSettings settings(final long reserved) {
        return settings(reserved, 5 * SECOND);
    }

    static FunctionSettings settings(final long reserved, final long timeoutNs) {
        return new FunctionSettings(
                FunctionCatalog.tenantOf(FUNCTION),
                FUNCTION,
                SandboxKind.SYNTHETIC,
                "",
                timeoutNs,
                60 * SECOND,
                10 * MS,
                64,
                reserved,
                100);
    }

    public World world() {
        return world;
    }

    SimulatedClient client() {
        return world.clients.get(0);
    }

    public SimulatedWorker worker() {
        return world.workers.get(0);
    }

    /** Calls the function with 30 s to end, waiting allowed. */
    public SimulatedCall call() {
        return client().call(FUNCTION, 30 * SECOND, 0, true, false);
    }

    /** Calls once and waits for the end, so that a sandbox is warm. */
    public Scenario warm() {
        final SimulatedCall call = call();
        until(() -> !call.isOpen(), "the first call to end");
        pass(100 * MS);
        return this;
    }

    public void pass(final long durationNs) {
        simulation.pass(durationNs);
    }

    public void until(final BooleanSupplier condition, final String what) {
        simulation.until(condition, world.time.nowNs() + 90 * SECOND, what);
    }

    void awaitBegin(final SimulatedCall call) {
        until(() -> call.begins > 0, call + " to begin");
    }

    void awaitEnd(final SimulatedCall call) {
        until(() -> !call.isOpen(), call + " to end");
    }

    /** Another leader, at once, whose clock is off by this much from true time. */
    void changeLeader(final long gapNs, final long clockOffsetNs) {
        world.cluster.killLeader();
        pass(gapNs);
        world.cluster.elect(clockOffsetNs);
    }

    /** Everything ends and nothing stays held. */
    public void finish() {
        simulation.finish();
    }

    /** Entries whose first command has this name. */
    long logged(final String name) {
        return log.stream().filter(entry -> entry.get(0).name().equals(name)).count();
    }

    /** Number of the first entry of this name from the given one on, or -1. */
    public int entryOf(final String name, final int from) {
        for (int i = from; i < log.size(); i++) {
            if (log.get(i).get(0).name().equals(name)) {
                return i;
            }
        }
        return -1;
    }

    public int entries() {
        return log.size();
    }

    /** Outputs of this name. */
    long said(final String name) {
        return outputs.stream().filter(output -> output.name().equals(name)).count();
    }

    /** What happened last, for the reader of a failure. */
    String tail() {
        return String.join("\n", world.trace.tail());
    }

    /** Hellos that were refused for this reason. */
    long rejectedHellos(final String reason) {
        return outputs.stream()
                .filter(output -> output.name().equals("helloRejected"))
                .filter(output -> output.argument("reason").toString().equals(reason))
                .count();
    }

    /** The newest token that a placement named. */
    long lastToken() {
        return lastPlaced().number("token");
    }

    /** The sandbox that the newest placement named. */
    long lastSandbox() {
        return lastPlaced().number("sandboxId");
    }

    Call lastPlaced() {
        return last("placed");
    }

    Call last(final String name) {
        return outputs.stream()
                .filter(output -> output.name().equals(name))
                .reduce((before, after) -> after)
                .orElseThrow();
    }

    /** What its client is told, certified with the same keys. */
    Placement overheard(final Call placed) {
        final Wire wire =
                new Wire(world.random("keys")::nextLong, world.settings.workers(), Tampering.NONE);
        final byte[] message = wire.encode(placed.number("sessionId"), 1, 1, placed);
        final PlacedDecoder decoder =
                new PlacedDecoder()
                        .wrapAndApplyHeader(
                                new UnsafeBuffer(message), 0, new MessageHeaderDecoder());
        final Placement placement = new Placement();
        placement.set(decoder, placed.argument("workerEndpoint"), placed.argument("workerName"));
        return placement;
    }

    /** Outputs that end an invocation in this way. */
    long ended(final String end) {
        return outputs.stream()
                .filter(output -> output.name().equals("ended"))
                .filter(output -> output.argument("end").toString().equals(end))
                .count();
    }

    static boolean ran(final SimulatedCall call) {
        return call.end == ClientEnd.RAN && call.begins == 1;
    }

    /** Runs of one length that return, starts of one length that succeed. */
    private static final class FixedRuns extends RunScript {
        private final long runNs;
        private long onceNs;

        private FixedRuns(final long runNs) {
            this.runNs = runNs;
        }

        @Override
        public Start start(
                final SimulationRandom random, final String worker, final String function) {
            return Start.GOOD;
        }

        @Override
        public long startUpNs(final SimulationRandom random, final long expectedNs) {
            return expectedNs;
        }

        @Override
        public long runNs(final SimulationRandom random, final long timeoutNs) {
            return runNs;
        }

        @Override
        public long bookedRunNs(final SimulationRandom random, final long timeoutNs) {
            return runNs;
        }

        @Override
        public int startComputing(final SimulationRandom random) {
            return 1_000;
        }

        @Override
        public long usualRunNs(
                final SimulationRandom random, final long usualNs, final long timeoutNs) {
            final long nextNs = onceNs == 0 ? usualNs : onceNs;
            onceNs = 0;
            return nextNs;
        }

        @Override
        public boolean fails(final SimulationRandom random) {
            return false;
        }

        @Override
        public long interruptNs(final SimulationRandom random) {
            return 5 * MS;
        }
    }
}
