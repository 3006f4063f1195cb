package io.berth.placement;

import static io.berth.placement.Cell.MS;
import static io.berth.placement.Messages.message;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.LoadReport;
import io.berth.placement.message.WorkerRequests.WorkerPulse;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.InvokeFlags;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** A cluster whose workers report their CPUs. Each call has a request slot of its own. */
final class LoadedCluster {
    /** The flags of a front end's call of a hot function. */
    static final int BOOKS = InvokeFlags.MAY_BOOK | InvokeFlags.HOLDS_CALLS;

    private static final long DEADLINE_MS = 25_000;

    final Cell cell;
    final Cell.Client client;

    private final Map<Cell.Worker, Host> hosts = new java.util.LinkedHashMap<>();
    private final Set<Long> answeredStarts = new HashSet<>();
    private int nextSlot;

    /** The zone of the workers that are added from now on. */
    int zone;

    /** The address of the workers that are added from now on, if they do not have the usual one. */
    String address;

    /** What a worker reports, in millicores. */
    static final class Host {
        int cores;
        int available;
        int idle;
        int booked;
        int starts;
        int speed = 1_000;
        boolean isFaulty;
    }

    LoadedCluster() {
        this(FeatureLevel.NEWEST);
    }

    LoadedCluster(final int level) {
        cell = Cell.startedAtLevel(level);
        client = cell.client(cell.newSession(), 1_024);
    }

    Cell.Worker worker(final String name, final int cores) {
        return worker(name, cores, 65_536);
    }

    /**
     * A worker with so many whole cores; with 0 it reports nothing. Its registration clears what
     * was recorded.
     */
    Cell.Worker worker(final String name, final int cores, final int memoryMb) {
        final Cell.Worker worker = cell.new Worker(name, 1);
        worker.zone = zone;

        if (address != null) {
            worker.endpoint = address + ":" + (4_000 + hosts.size());
        }
        worker.hello(cell.newSession(), 1, memoryMb);
        worker.use();
        hosts.put(worker, new Host());
        report(
                worker,
                host -> {
                    host.cores = 1_000 * cores;
                    host.available = host.cores;
                });
        return worker;
    }

    void report(final Cell.Worker worker, final Consumer<Host> change) {
        change.accept(hosts.get(worker));
        send(worker, load -> {});
    }

    /** Some worker reports what a call of the function's first version needs. */
    void measure(final long function, final long cpuMs, final long runMs) {
        measureNs(function, cpuMs * MS, runMs * MS);
    }

    void measureNs(final long function, final long cpuNs, final long runNs) {
        final Cell.Worker worker =
                hosts.keySet().stream()
                        .filter(any -> hosts.get(any).cores > 0)
                        .findFirst()
                        .orElseThrow();
        send(worker, load -> load.add(function, 1, cpuNs, runNs));
    }

    private void send(final Cell.Worker worker, final Consumer<LoadReport> more) {
        worker.applyAll();
        final Host host = hosts.get(worker);
        final WorkerPulse pulse =
                message(
                        WorkerPulse.class,
                        worker.session,
                        worker.id,
                        worker.epoch,
                        worker.applied,
                        worker.nextEvent - 1,
                        ++worker.pulse);
        final LoadReport load = pulse.load();
        load.cores = host.cores;
        load.availableCpu = host.available;
        load.idleCpu = host.idle;
        load.bookedDemand = host.booked;
        load.startDemand = host.starts;
        load.speed = host.speed;
        load.isFaulty = host.isFaulty;
        more.accept(load);
        cell.receive(pulse);
    }

    long function(final String name) {
        return function("acme", name, 30_000, PlacementCommands.FunctionSettings.NONE_RESERVED);
    }

    long function(
            final String tenant, final String name, final long timeoutMs, final long reserved) {
        return cell.function(
                FunctionMaker.of(tenant, name)
                        .kind(SandboxKind.PROCESS)
                        .code("0".repeat(64))
                        .timeoutMs(timeoutMs)
                        .keepAliveMs(600_000)
                        .startUpMs(0)
                        .reserved(reserved)
                        .maxQueued(1_000)
                        .settings());
    }

    /** A function whose calls compute for 10 ms. */
    long computing(final String name) {
        final long function = function(name);
        measure(function, 10, 10);
        return function;
    }

    /** Makes so many calls without mayWait, and completes every start that follows. */
    void call(final long function, final int calls, final int flags) {
        for (int i = 0; i < calls; i++) {
            invoke(function, flags);
        }
        finishStarts();
    }

    /** Makes one call, and returns the worker that it is placed on. */
    Cell.Worker call(final long function) {
        call(function, 1, 0);
        return workerOf(cell.out.last("placed"));
    }

    void invoke(final long function, final int flags) {
        client.invoke(nextSlot++, 1, function, flags, DEADLINE_MS);
    }

    void finishStarts() {
        for (int i = 0; i < starts().size(); i++) {
            final Said start = starts().get(i);
            if (answeredStarts.add(start.longArg(4))) {
                worker(start.longArg(1)).event(WorkerEventKind.STARTED, start.longArg(4), 0);
            }
        }
        assertNull(cell.machine.unservedHead());
    }

    void complete(final Said placed) {
        workerOf(placed).event(WorkerEventKind.COMPLETED, placed.longArg(6), placed.longArg(5));
    }

    /** Lets time pass, in which the workers pulse and starts complete. */
    void pass(final long ms) {
        for (long left = ms; left > 0; left -= 100) {
            cell.pass(Math.min(left, 100));
            hosts.keySet().forEach(Cell.Worker::pulse);
            finishStarts();
        }
    }

    List<Said> starts() {
        return cell.out.all("startSandbox");
    }

    long startsOn(final Cell.Worker worker) {
        return starts().stream().filter(start -> start.longArg(1) == worker.id).count();
    }

    List<Said> placed() {
        return cell.out.all("placed");
    }

    Cell.Worker workerOf(final Said placed) {
        return worker(placed.longArg(8));
    }

    private Cell.Worker worker(final long id) {
        return hosts.keySet().stream().filter(any -> any.id == id).findFirst().orElseThrow();
    }

    Cell.Worker otherThan(final Cell.Worker worker) {
        return hosts.keySet().stream().filter(any -> any != worker).findFirst().orElseThrow();
    }

    long demandOn(final Cell.Worker worker) {
        return cell.machine.core.loads.demand(ClusterIds.index(worker.id));
    }

    /** What the newest waiting call waits for. */
    RejectReason cause() {
        return cell.machine.core.waitReason.cause(
                ClusterIds.index(cell.out.last("waiting").longArg(4)));
    }
}
