package io.berth.simulation.reference;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Cancelling;
import io.berth.simulation.reference.NaiveRecords.Client;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.reference.NaiveRecords.Request;
import io.berth.simulation.reference.NaiveRecords.RequestState;
import io.berth.simulation.reference.NaiveRecords.Slot;
import io.berth.simulation.reference.NaiveRecords.Tenant;
import io.berth.simulation.reference.NaiveRecords.Worker;
import io.berth.simulation.view.LiveSandbox;
import io.berth.simulation.view.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The reference model's state, its queries, its expected outputs and the ending of invocations. */
abstract class NaiveState {
    private static final Set<String> ARCHITECTURES = Set.of("runtime/arm64", "runtime/x86_64");

    /** The state machine examines at most this many sandboxes for one decision. */
    static final int FEW = 16;

    private static final long LAST_RUN_UNKNOWN = -1;

    /** The cluster settings, or null before the cluster is initialised. */
    ClusterSettings settings;

    PolicySettings policy;
    final Map<String, Tenant> tenants = new LinkedHashMap<>();
    final Map<Long, Function> functions = new LinkedHashMap<>();
    final Map<Long, Worker> workers = new LinkedHashMap<>();

    /** All sandboxes by ID, in start order. */
    final Map<Long, Box> boxes = new LinkedHashMap<>();

    final Map<Long, Client> clients = new LinkedHashMap<>();
    final Map<Long, Invocation> open = new LinkedHashMap<>();

    /** The responses and worker commands that this entry must produce, as text. */
    final List<String> expected = new ArrayList<>();

    /** Expected outputs that may be missing, since they may have been issued earlier, unseen. */
    final Set<String> perhaps = new HashSet<>();

    /** Sandboxes whose recalled booking ended in this entry. The recalling call has priority. */
    final Set<Box> recalledFree = new HashSet<>();

    /** The calls for which those bookings were recalled; a null element stands for unknown. */
    final Set<Invocation> toServe = new HashSet<>();

    /** The IDs of the sandboxes that were removed in this entry. */
    final Set<Long> gone = new HashSet<>();

    /** The invocations whose deadline expired in this entry, by client ID and request slot. */
    final Map<String, Late> late = new LinkedHashMap<>();

    long nowNs;
    long term;

    /** The current feature level. */
    int level;

    final NaiveLoad load = new NaiveLoad(this);
    final NaiveShares shares = new NaiveShares(this);

    /** Receives load-based decisions for the coverage counts. */
    Consumer<LoadEvent> count;

    /** Idle sandboxes that the state machine stopped at some point in this entry. */
    final List<Box> stoppedIdle = new ArrayList<>();

    /** The state machine's state after the entry, which shows the progress of its sweeps. */
    StateView after;

    /** The state machine's outputs for the entry. */
    List<Call> said;

    /** Returns whether the entry has an output with the given name and parameter value. */
    boolean hasOutput(final String name, final String parameter, final long number) {
        return said.stream()
                .anyMatch(one -> one.name().equals(name) && one.number(parameter) == number);
    }

    Stream<Invocation> bookings(final Function function) {
        return open.values().stream().filter(one -> one.function == function && one.isBooking());
    }

    // ---- limits

    long inFlight(final Function function) {
        long held = 0;
        for (final Box box : function.boxes) {
            held += box.held.size();
        }
        return held;
    }

    long inFlight(final Tenant tenant) {
        return tenant.functions.stream().mapToLong(this::inFlight).sum();
    }

    long unreservedInFlight(final Tenant tenant) {
        return tenant.functions.stream()
                .filter(f -> !f.isReserved())
                .mapToLong(this::inFlight)
                .sum();
    }

    /** Returns the tenant's total reserved concurrency, excluding {@code butFor}. */
    long reserved(final Tenant tenant, final Function butFor) {
        return tenant.functions.stream()
                .filter(f -> f != butFor && f.isReserved())
                .mapToLong(f -> f.settings.reservedConcurrency())
                .sum();
    }

    long queued(final Tenant tenant) {
        return tenant.functions.stream().mapToLong(Function::queued).sum();
    }

    /** Returns how many more slots the function could get now. */
    long grantable(final Function function) {
        final Tenant tenant = function.tenant;
        final long ofTenant = tenant.limit - inFlight(tenant);
        final long ofFunction =
                function.isReserved()
                        ? function.settings.reservedConcurrency() - inFlight(function)
                        : tenant.limit - reserved(tenant, null) - unreservedInFlight(tenant);
        return Math.max(0, Math.min(ofTenant, ofFunction));
    }

    boolean isBelowLimits(final Function function) {
        return !function.isOff() && grantable(function) > 0;
    }

    /** Returns the limit that denies the function another slot, as a rejection reports it. */
    Limit limit(final Function function) {
        return limit(function, 0);
    }

    /** Returns the limit that applies if {@code waiting} queued calls count as holding slots. */
    Limit limit(final Function function, final long waiting) {
        final Tenant tenant = function.tenant;
        if (function.isOff()) {
            return new Limit("FUNCTION_DISABLED", function.id, inFlight(function), 0);
        }
        if (inFlight(tenant) + Math.min(waiting, grantable(function)) >= tenant.limit) {
            return new Limit(
                    "TENANT_CONCURRENCY", tenant.index, inFlight(tenant) + waiting, tenant.limit);
        }
        if (function.isReserved()) {
            return new Limit(
                    "FUNCTION_CONCURRENCY",
                    function.id,
                    inFlight(function) + waiting,
                    function.settings.reservedConcurrency());
        }
        return new Limit(
                "UNRESERVED_CONCURRENCY",
                tenant.index,
                unreservedInFlight(tenant) + waiting,
                Math.max(0, tenant.limit - reserved(tenant, null)));
    }

    /** A limit as a rejection reports it. */
    record Limit(String reason, long owner, long current, long allowed) {}

    /**
     * The possible reasons why an invocation was still queued at its deadline.
     *
     * @param limit the concurrency limit that was certainly the reason, or null.
     * @param rate the function's scale-up rate limit, or null if its level is unknown.
     * @param areLabelsCarried whether any worker has the function's labels.
     * @param isHeld whether the function was waiting for CPU.
     */
    record Late(Limit limit, Limit rate, boolean areLabelsCarried, boolean isHeld) {}

    // ---- waiting

    /** Returns whether the queue is LIFO, because a call waited too long since it was empty. */
    boolean isStanding(final Function function) {
        if (function.isStanding) {
            return true;
        }
        for (final List<Invocation> queue : function.queues) {
            if (!queue.isEmpty() && nowNs - queue.get(0).arrivedNs > policy.standingQueueNs()) {
                return true;
            }
        }
        return false;
    }

    boolean isNext(final Invocation invocation) {
        return invocation.function.head(isStanding(invocation.function)) == invocation;
    }

    void enqueue(final Invocation invocation, final boolean first) {
        final List<Invocation> queue = invocation.function.queues.get(invocation.priority);
        queue.add(first ? 0 : queue.size(), invocation);
    }

    void leaveQueue(final Invocation invocation) {
        final Function function = invocation.function;
        final boolean isStanding = isStanding(function);
        if (function.queues.get(invocation.priority).remove(invocation)) {
            function.isStanding = isStanding && function.queued() > 0;
            if (function.queued() == 0) {
                function.cpuWaitSinceNs = 0;
                function.heldUntilNs = 0;
            }
        }
    }

    // ---- workers

    /** Returns whether the worker has the labels that the function cannot do without. */
    boolean carriesLabels(final Worker worker, final Function function) {
        return !worker.isTooWeakFor(function)
                && carries(worker, function, label -> level < 3 || !label.startsWith("runtime/"));
    }

    /** Returns whether no worker that could take the function matches its labels better. */
    boolean isPreferred(final Worker worker, final Function function) {
        final int match = match(worker, function);
        return workers.values().stream()
                .filter(w -> !w.isDead() && !w.isDraining())
                .filter(w -> w.largestMb() >= function.settings.memoryMb())
                .noneMatch(w -> match(w, function) > match && carriesLabels(w, function));
    }

    /** Returns 2 if the worker has all labels, 1 if it has the architecture, and otherwise 0. */
    private static int match(final Worker worker, final Function function) {
        if (carries(worker, function, label -> true)) {
            return 2;
        }
        return carries(worker, function, ARCHITECTURES::contains) ? 1 : 0;
    }

    private static boolean carries(
            final Worker worker, final Function function, final Predicate<String> counts) {
        return labels(function.settings.labels()).stream()
                .filter(counts)
                .allMatch(worker.labels::contains);
    }

    static Set<String> labels(final String list) {
        return list.isEmpty() ? Set.of() : Set.of(list.split(","));
    }

    /** Returns whether the worker can take one more start of the function. */
    boolean fits(final Worker worker, final Function function) {
        return hasRoom(worker, function) && hasStartSlot(worker, function);
    }

    /** Returns whether the function may run on the worker, regardless of free capacity. */
    boolean mayServe(final Worker worker, final Function function) {
        return worker.isActive()
                && !isBarred(worker, function)
                && carriesLabels(worker, function)
                && isPreferred(worker, function)
                && (function.perSandbox == 1 || worker.takesBookings);
    }

    boolean hasRoom(final Worker worker, final Function function) {
        return mayServe(worker, function)
                && boxes.size() < settings.maxSandboxes()
                && worker.boxes.size() < worker.maxBoxes
                && function.settings.memoryMb() <= worker.freeMb();
    }

    /** Returns whether the worker is faulty while some active worker is not. */
    boolean isBarred(final Worker worker, final Function function) {
        return isFaulty(worker, function)
                && workers.values().stream().anyMatch(w -> w.isActive() && !w.isFaulty);
    }

    private boolean hasStartSlot(final Worker worker, final Function function) {
        return isBelowMostStarts(worker, function)
                && (worker.available == 0
                        || LoadRules.leavesStartSlot(worker.startDemand, worker.available, level));
    }

    boolean isBelowMostStarts(final Worker worker, final Function function) {
        final long starting = count(worker.boxes.values(), SandboxState.STARTING);
        return starting < (isSuspect(worker, function) ? 1 : settings.maxStartsPerWorker());
    }

    /** Returns the workers that may serve the function and are not suspect. */
    Stream<Worker> healthy(final Function function) {
        return workers.values().stream()
                .filter(w -> mayServe(w, function) && !isSuspect(w, function));
    }

    /** Returns whether a healthy worker has capacity but awaits other starts (rule 59). */
    boolean lacksOnlyStartSlot(final Function function) {
        return level >= LoadRules.LEVEL
                && healthy(function)
                        .anyMatch(w -> hasRoom(w, function) && !hasStartSlot(w, function));
    }

    /** Returns whether evictions on a healthy worker could free capacity or are in progress. */
    boolean mayMakeRoomOnHealthy(final Function function) {
        return level >= LoadRules.LEVEL
                && (count(boxes.values(), SandboxState.STOPPING) > 0
                        || healthy(function)
                                .anyMatch(
                                        w ->
                                                w.idleMb(box -> true) > 0
                                                        && w.freeMb() + w.idleMb(box -> true)
                                                                >= function.settings.memoryMb()));
    }

    /** Returns whether a healthy worker will surely have capacity, ruling out suspect workers. */
    boolean surelyAwaitsHealthy(final Function function) {
        return lacksOnlyStartSlot(function)
                || healthy(function).anyMatch(w -> surelyMakesRoom(w, function));
    }

    /** Returns whether the sandbox was in the warm pool before this entry's grants. */
    boolean wasPooled(final Box box) {
        return isPooled(box)
                || after.held().values().stream()
                        .anyMatch(slot -> slot.sandboxId() == box.id && slot.token() > box.token);
    }

    /** Returns whether evicting only unprotected sandboxes frees enough capacity on the worker. */
    boolean surelyMakesRoom(final Worker worker, final Function function) {
        final int idleMb =
                worker.idleMb(
                        box ->
                                !box.function.wasProvisioned
                                        && isPooled(box)
                                        && !shares.mayBeKept(box, function));
        final boolean isPromised =
                count(worker.boxes.values(), SandboxState.STOPPING) > 0
                        || worker.boxes.values().stream()
                                .anyMatch(box -> box.is(SandboxState.IDLE) && !isPooled(box));
        final int freeMb = worker.freeMb();
        return idleMb > 0
                && worker.boxes.size() <= FEW
                && idleMb + (isPromised ? Math.min(0, freeMb) : freeMb)
                        >= function.settings.memoryMb();
    }

    /** Returns whether the state machine has the sandbox in its warm pool after the entry. */
    boolean isPooled(final Box box) {
        final LiveSandbox real = after.sandboxes().get(box.id);
        return real != null && real.pooled();
    }

    /** Counts the sandboxes that count towards the function's provisioned concurrency. */
    long allocated(final Function function) {
        long count = 0;
        for (final Box box : function.boxes) {
            if (box.isOfUse()
                    && !box.isRetiring
                    && !box.isStale()
                    && !box.worker.isDraining()
                    && !box.worker.isDead()) {
                count++;
            }
        }
        return count;
    }

    boolean isSuspect(final Worker worker, final Function function) {
        return worker.suspectUntilNs > nowNs || isFaulty(worker, function);
    }

    /** A host fault affects only functions that run in process sandboxes. */
    private static boolean isFaulty(final Worker worker, final Function function) {
        return worker.isFaulty && function.settings.kind() == SandboxKind.PROCESS;
    }

    // ---- sandboxes

    /** Returns the function's warm sandboxes, most recently used first. */
    List<Box> warm(final Function function) {
        return function.boxes.stream()
                .filter(
                        b ->
                                (b.is(SandboxState.IDLE) || b.hasRoom())
                                        && b.worker.isActive()
                                        && !b.isStale())
                .sorted(Comparator.comparingLong((Box b) -> b.sinceNs).reversed())
                .toList();
    }

    static long count(final Iterable<Box> boxes, final SandboxState state) {
        long count = 0;
        for (final Box box : boxes) {
            count += box.is(state) ? 1 : 0;
        }
        return count;
    }

    void free(final Slot slot) {
        load.released(slot);
        slot.box.held.remove(slot.number);
        load.freed(slot.box.worker);
    }

    void forgetIfDone(final Client client) {
        if (client.graceOver && !client.hasSession() && !client.hasOpen()) {
            clients.remove(client.id);
        }
    }

    // ---- outcomes

    void rejectLate(final Invocation invocation) {
        final Function function = invocation.function;
        final boolean isFailing =
                function.backoffNs > 0
                        && function.boxes.stream()
                                .filter(Box::isOfUse)
                                .filter(box -> !box.is(SandboxState.STARTING))
                                .allMatch(
                                        box ->
                                                isStoppedByChoice(box)
                                                        && isRejected(invocation, "START_FAILED"));
        if (invocation.client != null && !isFailing) {
            late.put(invocation.client.id + " " + invocation.slot, late(function));
        }
        reject(invocation, isFailing ? "START_FAILED" : "DEADLINE");
    }

    /** Returns whether this entry stopped the sandbox because its booking was overdue. */
    boolean isStoppedByChoice(final Box box) {
        final LiveSandbox real = after.sandboxes().get(box.id);
        return isStoppedWhenOverdue(box) && real != null && real.state() == SandboxState.STOPPING;
    }

    /** Returns whether an overdue booking stops the sandbox. A busy shared one retires instead. */
    static boolean isStoppedWhenOverdue(final Box box) {
        return box.is(box.slots == 1 ? SandboxState.BUSY : SandboxState.STUCK)
                && box.holders().anyMatch(holder -> holder.isBooking() && holder.isChosen);
    }

    /** Returns whether this entry's outputs reject the invocation with the given reason. */
    boolean isRejected(final Invocation invocation, final String reason) {
        return invocation.client != null
                && said.stream()
                        .filter(one -> one.name().equals("rejected"))
                        .filter(one -> one.number("clientId") == invocation.client.id)
                        .filter(one -> one.number("requestSlot") == invocation.slot)
                        .anyMatch(one -> one.argument("reason").toString().equals(reason));
    }

    private Late late(final Function function) {
        final NaiveBucket scaleUp = function.scaleUp;
        final long size = scaleUp.size();
        return new Late(
                isBelowLimits(function) ? null : limit(function),
                scaleUp.isKnown()
                        ? new Limit(
                                "SCALE_UP_RATE", function.id, size - scaleUp.tokens(nowNs), size)
                        : null,
                workers.values().stream().anyMatch(w -> !w.isDead() && carriesLabels(w, function)),
                function.heldUntilNs != 0);
    }

    void reject(final Invocation invocation, final String reason) {
        close(invocation, "rejected " + reason, true);
    }

    void finish(final Invocation invocation, final String end, final long token) {
        if (invocation.isBooking() && token != 0) {
            finishBooking(invocation, end, LAST_RUN_UNKNOWN);
            return;
        }
        final boolean isTold = end.equals("CANCELLED") || end.equals("LOST");
        close(invocation, "ended " + end + " " + Long.toUnsignedString(token), isTold);
    }

    void finishBooking(final Invocation invocation, final String end, final long lastRun) {
        final String token = Long.toUnsignedString(invocation.token);
        close(invocation, "bookingOver " + end + " " + token + " " + lastRun, true);
    }

    private void close(final Invocation invocation, final String end, final boolean isTold) {
        leaveQueue(invocation);
        open.remove(invocation.id);
        final Client client = invocation.client;
        if (client != null) {
            final Request request = client.requests[invocation.slot];
            request.state = RequestState.ENDED;
            request.invocation = null;
            request.end = end;
            if (isTold) {
                say(client, invocation.slot, invocation.sequence, end);
            }
            forgetIfDone(client);
        }
        retireIfEmpty(invocation.function);
    }

    void retireIfEmpty(final Function function) {
        if (function.deleted && function.boxes.isEmpty() && function.queued() == 0) {
            functions.remove(function.id);
            function.tenant.functions.remove(function);
        }
    }

    void end(final Client client, final int slot, final Request request, final String end) {
        request.state = RequestState.ENDED;
        request.end = end;
        say(client, slot, request.sequence, end);
    }

    void sayCurrent(final Client client, final int slot) {
        final Request request = client.requests[slot];
        if (request.state != RequestState.OPEN) {
            say(client, slot, request.sequence, request.end);
            return;
        }
        final Invocation invocation = request.invocation;
        final boolean isPlaced = invocation.placed && invocation.cancelling == Cancelling.NO;
        say(client, slot, request.sequence, isPlaced ? placed(invocation) : "waiting");
    }

    static String placed(final Invocation invocation) {
        return "placed "
                + Long.toUnsignedString(invocation.token)
                + (invocation.isBooking() ? " booked" : "");
    }

    void say(final Client client, final int slot, final long sequence, final String what) {
        if (client.hasSession()) {
            expected.add("client " + client.id + " " + slot + " " + sequence + " " + what);
        }
    }

    /** Accepts a revoke command that was valid although its placement has ended since. */
    void mayRevoke(final Call revoke) {
        expected.add("worker " + revoke.number("workerId") + " revoke " + revoke.number("token"));
    }

    void command(final Worker worker, final String what) {
        if (worker.isConnected()) {
            expected.add("worker " + worker.id + " " + what);
        }
    }

    /** Returns whether the settings reserve concurrency instead of using the tenant's pool. */
    static boolean isReserving(final FunctionSettings settings) {
        return settings.reservedConcurrency() != FunctionSettings.NONE_RESERVED;
    }
}
