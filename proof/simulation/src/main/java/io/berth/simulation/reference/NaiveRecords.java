package io.berth.simulation.reference;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.ClusterIds;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The plain data structures of the reference model. */
final class NaiveRecords {
    enum WorkerLink {
        CONNECTED,
        DISCONNECTED,
        DEAD
    }

    enum RequestState {
        EMPTY,
        OPEN,
        ENDED,
        TOMBSTONE
    }

    enum Cancelling {
        NO,
        WANTED,
        SENT
    }

    /** Whether a placement is a booking and, if so, whether its worker has reported it. */
    enum Booking {
        NO,
        UNHEARD,
        HEARD
    }

    /** An operation on all sandboxes of a worker, which is spread over several entries. */
    enum Sweep {
        /** A tenant has begun or ceased to require micro-VMs. */
        ISOLATION,
        /** The worker was declared dead. Its slots stay held while runs may continue. */
        DEATH,

        /** Nothing runs on the worker any more, because it was replaced or sent Goodbye. */
        END,

        /** The sandboxes are reconciled with the worker's report. */
        REPORT,
        STOP_IDLE,
        STOP_ALL
    }

    static final class Tenant {
        final String name;
        final long index;
        final Set<Function> functions = new LinkedHashSet<>();
        int limit;
        int maxQueued = 100_000;
        int weight = 1;
        String document = "";
        boolean requiresMicroVms;

        Tenant(final String name, final long index, final int limit) {
            this.name = name;
            this.index = index;
            this.limit = limit;
        }
    }

    public static final class Function {
        final long id;
        final Tenant tenant;
        final Set<Box> boxes = new LinkedHashSet<>();
        FunctionSettings settings;
        BookingMode bookings = BookingMode.AUTO;
        int perSandbox = 1;
        int version;
        boolean deleted;
        boolean wasProvisioned;

        /** Whether the queue is in LIFO mode: a call waited too long since it was last empty. */
        boolean isStanding;

        /** The rate limit for on-demand starts. */
        NaiveBucket scaleUp;

        /** The rate limit for starts ahead of demand. */
        NaiveBucket provision;

        /** The moving average of the start duration. */
        long averageStartNs;

        /** The moving average of the run duration, or -1 before the first run. */
        long averageRunNs;

        /** Millicores that a call needs. */
        int share;

        /** The duration of a call that never waits for a CPU; 0 until it is measured. */
        long soloNs;

        /** The time since which the non-empty queue has waited for CPU, or 0 if it has not. */
        long cpuWaitSinceNs;

        /** The time at which a run or start last ended during the wait for CPU. */
        long progressNs;

        /** The time by which the state machine must renew the queue's hold, or 0 if not held. */
        long heldUntilNs;

        /** The start time of the last CPU wait whose early end was counted for coverage. */
        long countedWaitNs;

        /** The earliest time at which a start may move the function to another worker. */
        long moveAtNs;

        /** The failed starts since the last successful start or new version. */
        Streak failures = new Streak();

        long backoffNs;
        long backoffUntilNs;
        final List<List<Invocation>> queues =
                List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

        public Function(final long id, final Tenant tenant) {
            this.id = id;
            this.tenant = tenant;
        }

        int queued() {
            return queues.get(0).size() + queues.get(1).size() + queues.get(2).size();
        }

        public boolean isReserved() {
            return !deleted && settings.reservedConcurrency() != FunctionSettings.NONE_RESERVED;
        }

        /** Returns whether the function is disabled by a reserved concurrency of 0. */
        boolean isOff() {
            return !deleted && settings.reservedConcurrency() == 0;
        }

        /** Returns the oldest or newest queued call of the highest priority, or null. */
        Invocation head(final boolean newestFirst) {
            for (final List<Invocation> queue : queues) {
                if (!queue.isEmpty()) {
                    return queue.get(newestFirst ? queue.size() - 1 : 0);
                }
            }
            return null;
        }
    }

    /** A series of consecutive failed starts of a function. */
    static final class Streak {
        Worker last;

        /** Whether starts failed on two workers, so that the function is to blame. */
        boolean isOfFunction;
    }

    /** A slot that is held. */
    static final class Slot {
        final Box box;
        final int number;
        final long token;

        /** The invocation in the slot, or null once it has ended as LOST. */
        Invocation holder;

        boolean isReportedLost;

        /** The millicores that the slot adds to its worker's demand. */
        int charge;

        /** Whether the worker last reported that runs fill most of the booking's time. */
        boolean isRunning;

        /** Whether the worker has reported a run under the booking. */
        boolean hasRun;

        /** Whether the slot has been removed from the worker's CPU demand. */
        boolean isReleased;

        Slot(final Box box, final int number, final long token) {
            this.box = box;
            this.number = number;
            this.token = token;
        }
    }

    static final class Box {
        final long id;
        final Function function;
        final Worker worker;
        final int version;
        final int memoryMb;
        final long timeoutNs;
        final long startCommand;
        SandboxState state = SandboxState.STARTING;
        final int slots;

        /** The held slots, by slot number. */
        final Map<Integer, Slot> held = new TreeMap<>();

        /** The token that was granted last, or 0 if none was. */
        long token;

        boolean isRetiring;
        long retiredByNs;
        long sinceNs;

        /** The time of the next keep-alive check. */
        long lookAtNs;

        /** Whether the state machine is free to choose how long the sandbox is kept. */
        boolean isChosen;

        long uses;
        double worth;
        long lostUntilNs;

        /** The latest worker report that lists this sandbox. */
        NaiveReport reportedIn;

        boolean isReportedRunning;

        Box(
                final long id,
                final Function function,
                final Worker worker,
                final long startCommand,
                final long nowNs) {
            this.id = id;
            this.function = function;
            this.worker = worker;
            this.startCommand = startCommand;
            version = function.version;
            slots = function.perSandbox;
            memoryMb = function.settings.memoryMb();
            timeoutNs = function.settings.timeoutNs();
            sinceNs = nowNs;
        }

        /** Returns the table index. Of simultaneous deadlines the lowest comes first (rule 9). */
        int index() {
            return (int) (id & (ClusterIds.MAX_INDICES - 1));
        }

        List<Slot> heldSlots() {
            return List.copyOf(held.values());
        }

        Stream<Invocation> holders() {
            return held.values().stream().map(slot -> slot.holder).filter(Objects::nonNull);
        }

        /** Returns whether the sandbox is busy but can take another call. */
        boolean hasRoom() {
            return is(SandboxState.BUSY) && !isRetiring && held.size() < slots;
        }

        boolean isStale() {
            return function.deleted || function.version != version || worker.isTooWeakFor(function);
        }

        int footprintMb() {
            return memoryMb + worker.guestOverheadMb;
        }

        boolean is(final SandboxState one) {
            return state == one;
        }

        boolean isOfUse() {
            return is(SandboxState.STARTING) || is(SandboxState.IDLE) || is(SandboxState.BUSY);
        }
    }

    static final class Worker {
        final long id;
        final String name;
        final long incarnation;
        final Map<Long, Box> boxes = new LinkedHashMap<>();
        long sessionId;
        long registrationEpoch;
        long nonce;
        String endpoint;
        int memoryMb;
        int guestOverheadMb;
        int maxBoxes;
        int zone;
        Set<String> labels = Set.of();
        WorkerLink link = WorkerLink.CONNECTED;

        /** Whether the incarnation has given up its name, so that a successor can use it. */
        boolean isNameless;

        /** Whether the worker announced a drain, which lasts for the whole incarnation. */
        boolean saidDraining;

        /** Whether an operator has drained the worker by name. */
        boolean isDrained;

        /** The deadline of the operator's drain, at which the remaining sandboxes are stopped. */
        long drainUntilNs;

        boolean isDrainOver;
        boolean isZoneEvacuated;
        double clock;

        /** Whether {@code clock} is unreliable, as evictions could not be told from expiries. */
        boolean isClockUnclear;

        /** The sweeps that are still pending for the worker's sandboxes. */
        final Set<Sweep> sweeps = EnumSet.noneOf(Sweep.class);

        /** The consecutive failed starts that count against the worker. */
        final List<Streak> failures = new ArrayList<>();

        long suspectUntilNs;

        /** The available millicores in the last load report, or 0 before the first report. */
        int available;

        int cores;
        int idle;
        int speed;
        boolean isFaulty;
        long bookedDemand;
        long startDemand;

        long lastHeardNs;
        long heardInTerm;
        long graceEndsNs;
        long lastEventApplied;
        long lastCommandIssued;

        /** Whether the worker has announced support for bookings in this registration. */
        boolean takesBookings;

        /** The latest expiry of the worker's long lease; it is not declared dead earlier. */
        long leasedUntilNs;

        NaiveReport report = new NaiveReport(0, 0, 0);

        Worker(final long id, final String name, final long incarnation) {
            this.id = id;
            this.name = name;
            this.incarnation = incarnation;
        }

        boolean isConnected() {
            return link == WorkerLink.CONNECTED;
        }

        boolean isDead() {
            return link == WorkerLink.DEAD;
        }

        boolean isDraining() {
            return saidDraining || isDrained || isZoneEvacuated;
        }

        boolean isActive() {
            return isConnected() && !isDraining();
        }

        WorkerState state() {
            return switch (link) {
                case CONNECTED -> isDraining() ? WorkerState.DRAINING : WorkerState.ACTIVE;
                case DISCONNECTED -> WorkerState.DISCONNECTED;
                default -> WorkerState.DEAD;
            };
        }

        int idleMb(final Predicate<Box> counts) {
            return boxes.values().stream()
                    .filter(box -> box.is(SandboxState.IDLE) && counts.test(box))
                    .mapToInt(Box::footprintMb)
                    .sum();
        }

        boolean isTooWeakFor(final Function function) {
            return function.tenant.requiresMicroVms
                    && (guestOverheadMb == 0 || function.settings.kind() == SandboxKind.HANDLER);
        }

        int largestMb() {
            return memoryMb - guestOverheadMb;
        }

        int freeMb() {
            return largestMb() - usedMb();
        }

        int usedMb() {
            return boxes.values().stream().mapToInt(Box::footprintMb).sum();
        }
    }

    /** The progress of a worker's chunked report of its sandboxes. */
    static final class NaiveReport {
        final long id;
        final long lastCommand;
        final long lastEvent;
        int nextChunk;

        NaiveReport(final long id, final long lastCommand, final long lastEvent) {
            this.id = id;
            this.lastCommand = lastCommand;
            this.lastEvent = lastEvent;
        }
    }

    static final class Request {
        long sequence;
        long functionId;
        int flags;
        long payloadLength;
        RequestState state = RequestState.EMPTY;
        Invocation invocation;
        String end = "";
    }

    static final class Client {
        final long id;
        final long nonce;
        final long secretHigh;
        final long secretLow;
        final Request[] requests;
        long sessionId;
        boolean graceOver;
        boolean isToBeSwept;
        boolean left;
        long graceEndsNs;
        long ownWorkerId;

        Client(
                final long id,
                final long nonce,
                final long secretHigh,
                final long secretLow,
                final int slots) {
            this.id = id;
            this.nonce = nonce;
            this.secretHigh = secretHigh;
            this.secretLow = secretLow;
            requests = new Request[slots];
            for (int i = 0; i < slots; i++) {
                requests[i] = new Request();
            }
        }

        boolean hasSession() {
            return sessionId != 0;
        }

        boolean hasOpen() {
            for (final Request request : requests) {
                if (request.state == RequestState.OPEN) {
                    return true;
                }
            }
            return false;
        }
    }

    static final class Invocation {
        long id;
        Client client;
        int slot;
        long sequence;
        Function function;
        int priority;
        int zone;
        long payloadLength;
        long arrivedNs;
        long deadlineAtNs;

        /** The time until which a call without mayWait waits for a booking to free a slot. */
        long brieflyUntilNs = Long.MAX_VALUE;

        boolean mayWait;

        boolean placed;
        Box box;
        long token;
        long grantedAtNs;
        int renewals;
        boolean revoking;
        Cancelling cancelling = Cancelling.NO;

        /** Whether the client may use the placement for several consecutive runs. */
        boolean mayBook;

        /** Whether the client keeps no more requests open than it has had calls waiting. */
        boolean holdsCalls;

        boolean followsAdvice;

        Booking booking = Booking.NO;

        /** Whether the booking is recalled for a queued call. Its current run may continue. */
        boolean isRecalled;

        /** Whether the worker was disconnected since the recall, so a withdrawal may be unseen. */
        boolean isRecallUnclear;

        boolean isToldToRun;

        /** The call for which the booking was recalled, or null if that is not certain. */
        Invocation recalledFor;

        /** Whether the state machine may choose when to revoke the booking and stop its run. */
        boolean isChosen;

        /** The deadline by which a revoked or cancelled booking must end. */
        long endsByNs;

        /** Whether the invocation missed its end deadline, which retired its shared sandbox. */
        boolean isOverdue;

        boolean isBooking() {
            return booking != Booking.NO;
        }

        /** Returns whether the worker was told to revoke or cancel the placement. */
        boolean isToEnd() {
            return revoking || cancelling == Cancelling.SENT;
        }
    }

    private NaiveRecords() {}
}
