package io.berth.simulation.twin;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.CellIds;
import io.berth.schemas.protocol.BookingMode;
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

/** Plain records of the twin: what a contract's reader would write down on paper. */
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

    /** Whether a placement lasts, and its worker has told of it. */
    enum Booking {
        NO,
        UNHEARD,
        HEARD
    }

    /** What is done to all sandboxes of a worker, some of them in each entry. */
    enum Sweep {
        /** Its slots stay held while something may run there. */
        DEATH,

        /** Nothing runs there: a new incarnation, or Goodbye. */
        END,

        /** What its report says of them. */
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

        Tenant(final String name, final long index, final int limit) {
            this.name = name;
            this.index = index;
            this.limit = limit;
        }
    }

    static final class Function {
        final long id;
        final Tenant tenant;
        final Set<Box> boxes = new LinkedHashSet<>();
        FunctionSettings settings;
        BookingMode bookings = BookingMode.AUTO;
        int perSandbox = 1;
        int version;
        boolean deleted;
        boolean wasProvisioned;

        /** One had waited for too long when another left the queue, which was not empty since. */
        boolean isStanding;

        /** Starts that it may command on demand. */
        NaiveBucket scaleUp;

        /** Starts that may be commanded ahead for it. */
        NaiveBucket provision;

        /** What its starts take, as a moving average. */
        long averageStartNs;

        /** The same of its runs; -1 before the first. */
        long averageRunNs;

        /** Millicores that a call needs. */
        int share;

        /** The duration of a call that never waits for a CPU; 0 until it is measured. */
        long soloNs;

        /** Since when its queue has waited for CPU without being empty; 0 if it has not. */
        long cpuWaitSinceNs;

        /** When a run or start last ended during that wait. */
        long progressNs;

        /** When the real one must have decided again to hold its queue; 0 if it is not held. */
        long heldUntilNs;

        /** The beginning of the last wait whose way out was counted. */
        long countedWaitNs;

        /** No start moves it before this. */
        long moveAtNs;

        /** Since its last good start, or its newest version. */
        Streak failures = new Streak();

        long backoffNs;
        long backoffUntilNs;
        final List<List<Invocation>> queues =
                List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

        Function(final long id, final Tenant tenant) {
            this.id = id;
            this.tenant = tenant;
        }

        int queued() {
            return queues.get(0).size() + queues.get(1).size() + queues.get(2).size();
        }

        boolean isReserved() {
            return !deleted && settings.reservedConcurrency() != FunctionSettings.NONE_RESERVED;
        }

        /** Switched off by a reservation of nothing. */
        boolean isOff() {
            return !deleted && settings.reservedConcurrency() == 0;
        }

        /** Whoever is next: the first of the highest class, or the last where it is too long. */
        Invocation head(final boolean newestFirst) {
            for (final List<Invocation> queue : queues) {
                if (!queue.isEmpty()) {
                    return queue.get(newestFirst ? queue.size() - 1 : 0);
                }
            }
            return null;
        }
    }

    /** Starts of a function that failed one after the other. */
    static final class Streak {
        Worker last;

        /** They failed on two workers: none of them is to blame. */
        boolean isOfFunction;
    }

    /** A slot that is held. */
    static final class Slot {
        final Box box;
        final int number;
        final long token;

        /** Null: it was told LOST. */
        Invocation holder;

        boolean isReportedLost;

        /** Millicores that it adds to the calls of its worker. */
        int charge;

        /** Its worker has last said that runs take most of the booking's time. */
        boolean isRunning;

        /** Its worker has named a run under the booking. */
        boolean hasRun;

        /** It is no part of the demand any more. */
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

        /** By number. */
        final Map<Integer, Slot> held = new TreeMap<>();

        /** That was granted last. */
        long token;

        boolean isRetiring;
        long retiredByNs;
        long sinceNs;

        /** When its keep-alive is looked at. */
        long lookAtNs;

        /** How long it is kept is for the real one to choose. */
        boolean isChosen;

        long uses;
        double worth;
        long lostUntilNs;

        /** By the newest report of its worker. */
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

        /** Of those that are due at the same time the lowest comes first (rule 9). */
        int index() {
            return (int) (id & (CellIds.MAX_INDICES - 1));
        }

        List<Slot> heldSlots() {
            return List.copyOf(held.values());
        }

        Stream<Invocation> holders() {
            return held.values().stream().map(slot -> slot.holder).filter(Objects::nonNull);
        }

        /** It is busy, and takes one more. */
        boolean hasRoom() {
            return is(SandboxState.BUSY) && !isRetiring && held.size() < slots;
        }

        boolean isStale() {
            return function.deleted || function.version != version;
        }

        boolean is(final SandboxState one) {
            return state == one;
        }

        /** It starts, idles or runs. */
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
        int maxBoxes;
        int zone;
        Set<String> labels = Set.of();
        WorkerLink link = WorkerLink.CONNECTED;

        /** Another has its name. */
        boolean isNameless;

        /** By its own event, which holds as long as it lives. */
        boolean saidDraining;

        /** By its name, by an operator. */
        boolean isDrained;

        /** When what is left there is stopped, by its name. */
        long drainUntilNs;

        boolean isDrainOver;
        boolean isZoneEvacuated;
        double clock;

        /** It is not known which idle sandboxes made way and which had been idle for long. */
        boolean isClockUnclear;

        /** What is left to be done to its sandboxes. */
        final Set<Sweep> sweeps = EnumSet.noneOf(Sweep.class);

        /** Failed starts in a row that speak against it. */
        final List<Streak> failures = new ArrayList<>();

        long suspectUntilNs;

        /** Millicores by its last report; 0 if it has made none. */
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

        /** It has said so in this registration. */
        boolean takesBookings;

        /** It is not dead before its last long lease is surely over. */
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
                    .mapToInt(box -> box.memoryMb)
                    .sum();
        }

        int freeMb() {
            return memoryMb - usedMb();
        }

        int usedMb() {
            return boxes.values().stream().mapToInt(box -> box.memoryMb).sum();
        }
    }

    /** What a worker says it holds, as far as it has come. */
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

        /** Without mayWait, until then what bookings hold may come free. */
        long brieflyUntilNs = Long.MAX_VALUE;

        boolean mayWait;

        boolean placed;
        Box box;
        long token;
        long grantedAtNs;
        boolean revoking;
        Cancelling cancelling = Cancelling.NO;

        /** Its client may use a placement for run after run. */
        boolean mayBook;

        /** Its client keeps no more requests open than it has had calls waiting. */
        boolean holdsCalls;

        Booking booking = Booking.NO;

        /** For a call that waits; its worker may have said that the run goes on. */
        boolean isRecalled;

        /** Its worker was cut off since: the recall may have been withdrawn unheard. */
        boolean isRecallUnclear;

        boolean isToldToRun;

        /** The only call for which it can have been recalled, or null. */
        Invocation recalledFor;

        /** When it is revoked, and what outlasts it stopped, is for the real one to choose. */
        boolean isChosen;

        /** When a booking that was told to end must have ended. */
        long endsByNs;

        /** It has not ended in time, and its shared sandbox has retired for that. */
        boolean isOverdue;

        boolean isBooking() {
            return booking != Booking.NO;
        }

        /** Its worker was told to end it, now or with its run. */
        boolean isToEnd() {
            return revoking || cancelling == Cancelling.SENT;
        }
    }

    private NaiveRecords() {}
}
