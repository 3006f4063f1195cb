package io.berth.placement.message;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.LogEntries;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.schemas.protocol.WorkerPulseDecoder;
import io.berth.wire.MicroVms;
import java.util.ArrayList;
import java.util.List;

/** Messages from workers to the state machine. */
public final class WorkerRequests {
    private WorkerRequests() {}

    /** A worker's heartbeat, which also confirms the commands applied so far. */
    public static final class WorkerPulse implements IngressMessage {
        public long sessionId;
        public long workerId;
        public long registrationEpoch;
        public long lastCommandApplied;
        public long lastEventSent;
        public long pulseNumber;
        private final LoadReport load = new LoadReport();

        /** Returns the pulse's load report, which may be empty. */
        public LoadReport load() {
            return load;
        }

        /** Fills this object from a decoded message. */
        public void read(final long fromSession, final WorkerPulseDecoder message) {
            sessionId = fromSession;
            workerId = message.workerId();
            registrationEpoch = message.registrationEpoch();
            lastCommandApplied = message.lastCommandApplied();
            lastEventSent = message.lastEventSent();
            pulseNumber = message.pulseNumber();
            load.read(message);
        }

        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(24, timestampNs);
            digest.add(sessionId).add(workerId).add(registrationEpoch).add(lastCommandApplied);
            digest.add(lastEventSent).add(pulseNumber);
            final int worker =
                    log.core.workerSessions.current(
                            sessionId, workerId, registrationEpoch, lastCommandApplied);
            final boolean hasLoad = load.cores > 0 && log.core.state.level.has(LevelRule.CPU_LOAD);
            if (hasLoad) {
                load.addTo(digest);
            }
            if (worker != NONE) {
                if (hasLoad) {
                    log.core.loads.report(worker, load);
                }
                log.core.workerSessions.acknowledge(worker, pulseNumber);
            }
        }
    }

    /** A batch of a worker's sandbox and run events. */
    public static final class WorkerEvents implements IngressMessage {
        public long sessionId;
        public long workerId;
        public long registrationEpoch;
        public long lastCommandApplied;

        /** Number of the first event; the others follow consecutively. */
        public long firstEventNumber;

        public long pulseNumber;
        public List<WorkerEvent> events = new ArrayList<>();

        /** Pool of event objects, reused for every message. */
        private final List<WorkerEvent> made = new ArrayList<>();

        public WorkerEvent add(
                final long sandboxId,
                final long token,
                final long durationNs,
                final int sandboxSlot,
                final WorkerEventKind kind,
                final RefuseReason refuseReason) {
            if (events.size() == made.size()) {
                made.add(new WorkerEvent());
            }
            final WorkerEvent event = made.get(events.size());
            event.sandboxId = sandboxId;
            event.token = token;
            event.durationNs = durationNs;
            event.sandboxSlot = sandboxSlot;
            event.kind = kind;
            event.refuseReason = refuseReason;
            events.add(event);
            return event;
        }

        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(25, timestampNs);
            digest.add(sessionId).add(workerId).add(registrationEpoch).add(lastCommandApplied);
            digest.add(firstEventNumber).add(pulseNumber);
            final int worker =
                    log.core.workerSessions.current(
                            sessionId, workerId, registrationEpoch, lastCommandApplied);
            for (int i = 0; i < events.size(); i++) {
                final WorkerEvent event = events.get(i);
                event.addTo(digest);
                if (worker != NONE) {
                    log.core.workerEvents.apply(worker, firstEventNumber + i, event);
                }
            }
            digest.add(27);
            if (worker != NONE) {
                log.core.workerEvents.applied();
                log.core.workerSessions.acknowledge(worker, pulseNumber);
            }
        }
    }

    /** One of {@link WorkerEvents}. */
    public static final class WorkerEvent {
        public long sandboxId;
        public long token;
        public long durationNs;
        public int sandboxSlot;
        public WorkerEventKind kind;
        public RefuseReason refuseReason;

        private void addTo(final StateDigest digest) {
            digest.add(26).add(sandboxId).add(token).add(durationNs).add(sandboxSlot);
            digest.add(kind == null ? -1 : kind.value());
            digest.add(refuseReason == null ? -1 : refuseReason.value());
        }
    }

    /** Reports runs under bookings. Even an empty report signals support for bookings. */
    public static final class BookingUse implements IngressMessage {
        public long sessionId;
        public long workerId;
        public long registrationEpoch;

        /** Total booked runs started by this incarnation, excluding each booking's first. */
        public long laterRuns;

        /** Total booked runs of this incarnation that ended as COMPLETED. */
        public long completed;

        /** Total booked runs of this incarnation that ended in any other state. */
        public long failed;

        public List<BookingRuns> bookings = new ArrayList<>();

        /** Pool of booking objects, reused for every message. */
        private final List<BookingRuns> made = new ArrayList<>();

        public BookingRuns add(
                final long sandboxId,
                final long token,
                final long busyNs,
                final long runs,
                final long lastRun) {
            if (bookings.size() == made.size()) {
                made.add(new BookingRuns());
            }
            final BookingRuns booking = made.get(bookings.size());
            booking.sandboxId = sandboxId;
            booking.token = token;
            booking.busyNs = busyNs;
            booking.runs = runs;
            booking.lastRun = lastRun;
            booking.running = false;
            bookings.add(booking);
            return booking;
        }

        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(63, timestampNs);
            digest.add(sessionId).add(workerId).add(registrationEpoch);
            digest.add(laterRuns).add(completed).add(failed);
            final int worker =
                    log.core.workerSessions.current(sessionId, workerId, registrationEpoch, 0);
            if (worker != NONE) {
                log.core.bookings.areTaken(worker);
                log.core.bookings.count(worker, this);
                log.core.rebalancer.useBegins();
            }
            for (int i = 0; i < bookings.size(); i++) {
                final BookingRuns booking = bookings.get(i);
                booking.addTo(digest);
                if (worker != NONE) {
                    log.core.bookings.used(worker, booking);
                }
            }
            digest.add(65);
        }
    }

    /** One booking of a {@link BookingUse}. */
    public static final class BookingRuns {
        public long sandboxId;
        public long token;

        /** Total duration of the runs counted in {@link #runs}. */
        public long busyNs;

        /** Number of runs that finished since the previous report. */
        public long runs;

        /** Number of the last run that started. */
        public long lastRun;

        /** Whether the booking was busy for at least half of the last second. */
        public boolean running;

        private void addTo(final StateDigest digest) {
            digest.add(64).add(sandboxId).add(token).add(busyNs).add(runs).add(lastRun);
            digest.add(running);
        }
    }

    /** Registers or reconnects a worker. */
    public record WorkerHello(
            long sessionId,
            long nonceHigh,
            long nonceLow,
            long incarnation,
            long highestTokenSeen,
            long lastCommandApplied,
            long lastEventSent,
            long cellEpochSeen,
            int memoryMb,
            int maxSandboxes,
            int zone,
            String name,
            String endpoint,
            String labels,
            int guestOverheadMb)
            implements IngressMessage {
        /** Returns the labels that the worker names, and that of micro-VMs if it runs them. */
        public String allLabels() {
            return guestOverheadMb == 0
                    ? labels
                    : MicroVms.LABEL + (labels.isEmpty() ? "" : "," + labels);
        }

        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(23, timestampNs);
            digest.add(sessionId).add(nonceHigh).add(nonceLow).add(incarnation);
            digest.add(highestTokenSeen).add(lastCommandApplied).add(lastEventSent);
            digest.add(cellEpochSeen).add(memoryMb).add(maxSandboxes).add(zone).add(name);
            digest.add(endpoint).add(labels);
            if (guestOverheadMb != 0) {
                digest.add(guestOverheadMb);
            }
            if (!log.core.epochs.refusesHello(
                    sessionId, nonceHigh, nonceLow, cellEpochSeen, highestTokenSeen, true)) {
                log.core.workerSessions.hello(this);
            }
        }
    }

    /** Asks for unconfirmed commands to be resent, because the worker has missed some. */
    public record WorkerResync(
            long sessionId,
            long workerId,
            long registrationEpoch,
            long lastCommandApplied,
            long lastEventSent,
            long pulseNumber)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(28, timestampNs);
            digest.add(sessionId).add(workerId).add(registrationEpoch).add(lastCommandApplied);
            digest.add(lastEventSent).add(pulseNumber);
            final int worker =
                    log.core.workerSessions.current(
                            sessionId, workerId, registrationEpoch, lastCommandApplied);
            if (worker != NONE) {
                log.core.workerSessions.acknowledge(worker, pulseNumber);
                log.core.commands.resendFromFirst(worker);
            }
        }
    }

    /** One chunk of a worker's report of its sandboxes. Chunks are numbered from 0. */
    public record WorkerReport(
            long sessionId,
            long workerId,
            long registrationEpoch,
            long reportId,
            long lastCommandApplied,
            long lastEventSent,
            int chunk,
            boolean last,
            List<WorkerReportSlot> slots)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(29, timestampNs);
            digest.add(sessionId).add(workerId).add(registrationEpoch).add(reportId);
            digest.add(lastCommandApplied).add(lastEventSent).add(chunk).add(last);
            final int worker =
                    log.core.workerSessions.current(
                            sessionId, workerId, registrationEpoch, lastCommandApplied);
            final boolean isNext = worker != NONE && log.core.workerReports.isNext(worker, this);
            for (int i = 0; i < slots.size(); i++) {
                final WorkerReportSlot slot = slots.get(i);
                slot.addTo(digest);
                if (isNext) {
                    log.core.workerReports.keep(worker, slot);
                }
            }
            digest.add(31);
            if (isNext && last) {
                log.core.workerReports.end(worker);
            }
        }
    }

    /** One slot of a sandbox in a {@link WorkerReport}; a token is 0 where there is none. */
    public record WorkerReportSlot(
            long sandboxId,
            long lastToken,
            long runningToken,
            int sandboxSlot,
            SandboxState state) {
        private void addTo(final StateDigest digest) {
            digest.add(30).add(sandboxId).add(lastToken).add(runningToken).add(sandboxSlot);
            digest.add(state == null ? -1 : state.value());
        }
    }

    /** Announces that the worker is exiting. */
    public record WorkerGoodbye(long sessionId, long workerId, long registrationEpoch)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(32, timestampNs).add(sessionId).add(workerId).add(registrationEpoch);
            final int worker =
                    log.core.workerSessions.current(sessionId, workerId, registrationEpoch, 0);
            if (worker != NONE) {
                log.core.workerSessions.goodbye(worker);
            }
        }
    }

    /**
     * Explains why a sandbox failed to start on this session's worker.
     *
     * @param isFinal whether the failure is permanent, such as missing code.
     */
    public record StartProblem(
            long sessionId, long functionId, int functionVersion, boolean isFinal, String text)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(55, timestampNs);
            digest.add(sessionId).add(functionId).add(functionVersion).add(isFinal ? 1 : 0);
            digest.add(text);
            log.core.startFailures.told(sessionId, functionId, functionVersion, isFinal, text);
        }
    }
}
