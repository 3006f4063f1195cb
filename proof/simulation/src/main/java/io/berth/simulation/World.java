package io.berth.simulation;

import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.PeerVersionDecoder;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.model.VirtualTime;
import io.berth.simulation.workload.FunctionCatalog;
import io.berth.simulation.workload.FunctionHabits;
import io.berth.simulation.workload.RunScript;
import io.berth.simulation.workload.SaturatedWorkload;
import io.berth.simulation.workload.Workload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Holds all components and processes of one simulation. */
public final class World {
    public final SimulationSettings settings;
    public final Tampering tampering;
    final FaultCounts counts = new FaultCounts();
    public final Coverage coverage = new Coverage();
    public final VirtualTime time = new VirtualTime();
    final RecentLines trace;
    public final ReplicatedHeart heart;
    public final SimulatedCluster cluster;
    public final PayloadNetwork payloads;

    final Wire wire;

    public final SimulatedHistory history;
    final Checker checker;
    public final FunctionCatalog functions;
    final FunctionHabits habits;
    Workload workload;
    final SimulatedOperator operator;
    final SimulatedServers servers;
    final RoutingOperator routing;
    RunScript script;
    final List<SimulatedClient> clients = new ArrayList<>();

    /** All worker processes, including those that have been replaced. */
    public final List<SimulatedWorker> workers = new ArrayList<>();

    private final List<SimulatedWorker> current = new ArrayList<>();

    private record Caller(SimulatedClient client, long life) {}

    private final Map<Long, Caller> callers = new HashMap<>();
    private final Map<Caller, Long> callerNumbers = new HashMap<>();
    private long callNumber;

    World(final SimulationSettings settings, final Tampering tampering) {
        this.settings = settings;
        this.tampering = tampering;
        functions = new FunctionCatalog(settings.isSaturated());
        trace = new RecentLines(time, settings.traceLines());
        heart = new ReplicatedHeart(settings, trace, tampering);
        wire = new Wire(random("keys")::nextLong, settings.workers(), tampering);
        cluster = new SimulatedCluster(this);
        payloads = new PayloadNetwork(this);
        habits = new FunctionHabits(settings.isSaturated(), random("habits"), functions);
        workload =
                settings.isSaturated()
                        ? new SaturatedWorkload(random("workload"))
                        : settings.mix().workload(random("workload"));
        script = settings.mix().script(random("script"), settings.workers(), functions);
        history = new SimulatedHistory(time);
        checker = new Checker(this);
        heart.observe(checker);
        heart.observe(coverage);
        operator = new SimulatedOperator(this);
        servers = new SimulatedServers(this);
        routing = new RoutingOperator(this);
        if (settings.routing()) {
            heart.observe(servers);
        }
        for (int i = 0; i < settings.clients(); i++) {
            clients.add(new SimulatedClient(this, "client-" + i));
        }
        for (int i = 0; i < settings.workers(); i++) {
            workers.add(new SimulatedWorker(this, "worker-" + i, "worker-" + i, i, i));
        }
        current.addAll(workers);
    }

    /** Returns a generator that depends only on the seed and the stream name. */
    public SimulationRandom random(final String stream) {
        return SimulationRandom.of(settings.seed(), stream, 0);
    }

    /** In seeds with CPUs, one peer in three acts as the oldest release that the nodes serve. */
    int schemaVersion(final SimulatedProcess process) {
        if (settings.cpus() && random(process.name() + " release").below(3) == 0) {
            counts.add(FaultKind.OLD_PEERS);
            return FeatureLevel.OLDEST_SERVED;
        }
        return PeerVersionDecoder.SCHEMA_VERSION;
    }

    long nextCallNumber() {
        return ++callNumber;
    }

    public SimulatedWorker workerAt(final String endpoint) {
        return workers.get(SimulatedWorker.numberOf(endpoint));
    }

    /** Returns the newest process of the given worker. */
    SimulatedWorker currentWorker(final int number) {
        return current.get(number);
    }

    /** Returns the newest process of every worker. */
    List<SimulatedWorker> currentWorkers() {
        return List.copyOf(current);
    }

    /** Creates a successor with the same registered name. The old process will not restart. */
    SimulatedWorker follow(final SimulatedWorker worker) {
        final int place = worker.place();
        final SimulatedWorker successor =
                new SimulatedWorker(
                        this,
                        worker.registeredName() + "-" + workers.size(),
                        worker.registeredName(),
                        place,
                        workers.size());
        workers.add(successor);
        current.set(place, successor);
        worker.retire();
        return successor;
    }

    /** Returns the address at which workers reply to a client until that client crashes. */
    long replyTo(final SimulatedClient client, final long life) {
        final Caller caller = new Caller(client, life);
        final Long known = callerNumbers.get(caller);
        if (known != null) {
            return known;
        }
        final long number = callers.size() + 1L;
        callers.put(number, caller);
        callerNumbers.put(caller, number);
        return number;
    }

    /**
     * Sends a reply to a client, on the chunk connection if {@code replyTo} is negative. Returns
     * false if the reply was certainly not sent.
     */
    boolean reply(final SimulatedWorker from, final long replyTo, final byte[] message) {
        final Caller caller = callers.get(Math.abs(replyTo));
        if (caller.life != caller.client.life() || !caller.client.isRunning()) {
            return true;
        }
        final Consumer<Long> delivery = life -> caller.client.onReply(message);
        return replyTo < 0
                ? payloads.sendBulk(from.name(), caller.client, message.length, delivery)
                : payloads.send(from.name(), caller.client, delivery);
    }
}
