package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.WorkerState;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SandboxRun;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.view.LiveServer;
import io.berth.simulation.view.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The attached servers, which fail, hang and count their requests (rule 72). A server cannot be
 * interrupted. It gives up on a request only one timeout after that request's worker has died or
 * was declared dead.
 */
final class SimulatedServers implements EntryObserver {
    private static final int PER_FUNCTION = 3;

    private record Request(
            String url,
            SandboxRun run,
            long incarnation,
            long timeoutNs,
            Consumer<RunEnd> respond) {}

    private final World world;
    private final SimulationRandom random;
    private final Set<String> down = new HashSet<>();
    private final Set<String> hanging = new HashSet<>();
    private final List<Request> requests = new ArrayList<>();
    private final Set<SandboxRun> abandoned = new HashSet<>();

    /** For each held token, the most slots that its server has had since the grant. */
    private final Map<Long, Integer> allowed = new HashMap<>();

    SimulatedServers(final World world) {
        this.world = world;
        random = world.random("servers");
    }

    static String anyUrl(final String function, final SimulationRandom act) {
        return urlOf(function, act.below(PER_FUNCTION));
    }

    static String urlOf(final String function, final int number) {
        return "http://" + function + "-" + number + ":80";
    }

    boolean isDown(final String url) {
        return down.contains(url);
    }

    /** Returns the number of requests that workers have at the server. */
    long requestsAt(final String url) {
        return requests.stream().filter(one -> one.url.equals(url)).count();
    }

    /** Lets a server fail or hang for a while, or kills a worker in the middle of a request. */
    void actAtRandom(final SimulationRandom act) {
        final String url = anyUrl(RoutingOperator.anyWithServers(act), act);
        if (act.perMille(300) && world.settings.faults()) {
            crashAForwarder(act);
        } else if (act.perMille(500)) {
            hanging.add(url);
            world.time.after(act.between(100 * MS, 3 * SECOND), () -> hanging.remove(url));
            if (world.settings.hasErringServers()) {
                reportErrors(url, act);
            }
        } else if (down.add(url)) {
            world.counts.add(FaultKind.SERVER_FAILURES);
            world.trace.add("servers", () -> url + " fails");
            List.copyOf(requests).stream()
                    .filter(one -> one.url.equals(url))
                    .forEach(one -> end(one, RunEnd.FAILED));
            for (final SimulatedWorker worker : world.workers) {
                if (worker.isRunning()) {
                    worker.inside(act.between(0, SECOND), () -> worker.sandboxes().checkHealth());
                }
            }
            world.time.after(act.between(10 * MS, 6 * SECOND), () -> down.remove(url));
        }
    }

    private void reportErrors(final String url, final SimulationRandom act) {
        for (final SimulatedWorker worker : world.workers) {
            if (worker.isRunning()) {
                worker.inside(act.between(0, 100 * MS), () -> worker.sandboxes().reportErrors(url));
            }
        }
    }

    private void crashAForwarder(final SimulationRandom act) {
        for (final SimulatedWorker worker : world.currentWorkers()) {
            if (worker.isRunning()
                    && requests.stream().anyMatch(one -> worker.runs().contains(one.run))) {
                world.counts.add(FaultKind.WORKER_CRASHES);
                worker.crash();
                world.time.after(act.between(10 * MS, 500 * MS), worker::startAgain);
                return;
            }
        }
    }

    void heal() {
        down.clear();
        hanging.clear();
    }

    /** Begins a request, and checks that its server has a slot for it. */
    void request(
            final String url,
            final SandboxRun run,
            final long incarnation,
            final long usualNs,
            final long timeoutNs,
            final Consumer<RunEnd> respond) {
        final Request request = new Request(url, run, incarnation, timeoutNs, respond);
        requests.add(request);
        // Slots count for each function, and a function that was deleted and created again is
        // another.
        final List<SandboxRun> running =
                requests.stream()
                        .filter(one -> one.url.equals(url) && one.run.functionId == run.functionId)
                        .map(Request::run)
                        .toList();
        if (!world.checker.wasRestored() && running.size() > allowed.getOrDefault(run.token, 0)) {
            throw new CheckFailure(
                    url
                            + " has more requests than its "
                            + allowed.get(run.token)
                            + " slots: "
                            + running);
        }
        final boolean hangs = hanging.contains(url) || random.perMille(30);
        if (hangs) {
            world.counts.add(FaultKind.SERVER_HANGS);
        }
        world.time.after(
                hangs ? timeoutNs + random.between(0, 40 * SECOND) : usualNs,
                () -> end(request, RunEnd.COMPLETED));
    }

    private void end(final Request request, final RunEnd end) {
        if (requests.remove(request)) {
            abandoned.remove(request.run);
            request.respond.accept(end);
        }
    }

    /** Notes that nobody waits for the responses to these runs any more. */
    void abandon(final List<SandboxRun> runs) {
        requests.stream().filter(one -> runs.contains(one.run)).forEach(this::abandon);
    }

    private void abandon(final Request request) {
        if (abandoned.add(request.run)) {
            world.time.after(request.timeoutNs, () -> end(request, RunEnd.FAILED));
        }
    }

    @Override
    public void onEntry(final List<Call> entry, final List<Call> outputs, final StateView view) {
        allowed.keySet().retainAll(view.held().keySet());
        view.held()
                .values()
                .forEach(
                        slot -> {
                            final LiveServer server = view.routing().serverOf(slot.sandboxId());
                            if (server != null) {
                                allowed.merge(slot.token(), server.slots(), Math::max);
                            }
                        });
        for (final Request request : requests) {
            if (view.workers().values().stream()
                    .noneMatch(
                            worker ->
                                    worker.incarnation() == request.incarnation
                                            && worker.state() != WorkerState.DEAD)) {
                abandon(request);
            }
        }
    }
}
