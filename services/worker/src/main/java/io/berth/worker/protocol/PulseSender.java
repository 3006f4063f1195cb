package io.berth.worker.protocol;

import static io.berth.wire.CpuLoad.ONE;

import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.WorkerAckDecoder;
import io.berth.schemas.protocol.WorkerPulseEncoder;
import io.berth.wire.CpuLoad;
import io.berth.wire.Downgrade;
import io.berth.wire.StructureCheck;

/**
 * Sends heartbeats (pulses), which carry this worker's load when it has changed enough (rule 55). A
 * busy worker sends an extra pulse for a change, at most one per sampling round. A worker that has
 * long been idle waits for its next regular pulse, so that load reports add no Raft log entries in
 * an idle cluster.
 */
final class PulseSender {
    private static final int LOAD_LEVEL = WorkerPulseEncoder.coresSinceVersion();
    private static final int MAX_FUNCTIONS = 24;
    private static final long MAX_UINT32 = 0xFFFF_FFFEL;
    private static final int MAX_SPEED = 0xFFFE;

    /** Reports are at least this far apart, with a margin for the timing of the rounds. */
    private static final long MIN_INTERVAL_NS = 240_000_000L;

    /** A busy worker repeats its load this often, which corrects the balancer's estimates. */
    private static final long REFRESH_NS = 1_000_000_000L;

    /** The refresh interval for function estimates, which other workers may have overwritten. */
    private static final long FUNCTION_REFRESH_NS = 2 * REFRESH_NS;

    /**
     * For this many rounds after its last call, a worker's sandboxes are likely to be wanted again.
     */
    private static final int RECENT_ROUNDS = 40;

    /** In the first rounds of an overload, the balancer may not know of a better worker yet. */
    private static final int EAGER_ROUNDS = 4;

    private final Registration registration;
    private final LoadTracker load;
    private final UseSender use;
    private final WorkerPulseEncoder pulse = new WorkerPulseEncoder();
    private final Downgrade downgrade = new Downgrade(StructureCheck.protocol());

    /** Whether the balancer may have no load report for this registration yet. */
    private boolean isUnknown = true;

    /** The number of the unacknowledged pulse with the last report, or 0. */
    private long unconfirmedPulse;

    private long seenRounds;
    private boolean hasNews;
    private boolean isUrgent;
    private long sentNs;
    private long functionsSentNs;

    private int sentCores;
    private int sentAvailable;
    private int sentIdle;
    private int sentSpeed;
    private long sentBookedDemand;
    private boolean sentFaulty;
    private boolean wasOverloaded;
    private int recentRoundsLeft;
    private int eagerRounds;

    PulseSender(final Registration registration, final LoadTracker load, final UseSender use) {
        this.registration = registration;
        this.load = load;
        this.use = use;
    }

    /** Forgets the level, since a new registration may be with a restored cluster. */
    void registered() {
        registration.featureLevel = 0;
        isUnknown = true;
    }

    void acknowledged(final WorkerAckDecoder ack) {
        registration.featureLevel =
                ack.actingVersion() >= WorkerAckDecoder.featureLevelSinceVersion()
                        ? ack.featureLevel()
                        : 0;
        registration.lease.grantedForOutage(ack.pulseNumber(), ack.outageNs());
        if (ack.pulseNumber() == unconfirmedPulse) {
            unconfirmedPulse = 0;
        }
    }

    int poll(final long nowNs, final long lastEventSent) {
        final boolean isWanted = registration.featureLevel >= LOAD_LEVEL;
        if (isWanted && load.cores > 0) {
            lookForNews(nowNs);
        }
        final boolean isLoadDue =
                isWanted && hasNews && (isUnknown || nowNs - sentNs >= MIN_INTERVAL_NS);
        if (isLoadDue && isUrgent || registration.isPulseDue(nowNs)) {
            return send(nowNs, lastEventSent, isLoadDue) ? 1 : 0;
        }
        return 0;
    }

    private void lookForNews(final long nowNs) {
        if (isUnknown || load.isFaulty != sentFaulty) {
            hasNews = true;
            isUrgent = true;
        } else if (load.rounds != seenRounds) {
            seenRounds = load.rounds;
            final boolean isBusy = load.isActive || sentBookedDemand > 0;
            hasNews |=
                    unconfirmedPulse != 0
                            || hasChanged()
                            || isBusy && nowNs - sentNs >= REFRESH_NS - MIN_INTERVAL_NS / 2;
            recentRoundsLeft = isBusy ? RECENT_ROUNDS : Math.max(0, recentRoundsLeft - 1);
            isUrgent |= hasNews && (isBusy || load.haveBookingsChanged || hasRecovered());
            if (load.bookedDemand <= load.available + ONE / 2) {
                eagerRounds = 0;
            } else if (eagerRounds < EAGER_ROUNDS) {
                eagerRounds++;
                use.request();
            }
        }
    }

    /** Whether a recently used worker has regained much CPU since its last report. */
    private boolean hasRecovered() {
        return recentRoundsLeft > 0 && load.available - sentAvailable >= load.cores / 4;
    }

    private boolean hasChanged() {
        final int step = Math.max(ONE / 6, load.cores / 16);
        return load.cores != sentCores
                || Math.abs(load.available - sentAvailable) >= step
                || Math.abs(load.idle - sentIdle) >= 2 * step
                || CpuLoad.hasIdleCpu(load.idle, load.available)
                        != CpuLoad.hasIdleCpu(sentIdle, sentAvailable)
                || Math.abs(load.bookedDemand - sentBookedDemand) >= step
                || Math.abs(load.speed - sentSpeed) > sentSpeed / 8
                || load.haveBookingsChanged
                || load.hasStarts()
                || unreportedFunctions() > 0;
    }

    private int unreportedFunctions() {
        int count = 0;
        for (int i = 0, size = load.active.size(); i < size; i++) {
            count += load.active.get(i).isUnreported ? 1 : 0;
        }
        return count;
    }

    private boolean send(final long nowNs, final long lastEventSent, final boolean withLoad) {
        final long number = registration.lease.nextNumber();
        pulse.wrapAndApplyHeader(registration.buffer, 0, registration.header)
                .workerId(registration.workerId)
                .registrationEpoch(registration.registrationEpoch)
                .lastCommandApplied(registration.lastCommandApplied)
                .lastEventSent(lastEventSent)
                .pulseNumber(number);
        final int length;
        if (withLoad) {
            length = writeLoad(nowNs);
        } else {
            pulse.functionsCount(0);
            length = downgrade.to(LOAD_LEVEL - 1, registration.buffer, pulse.limit());
        }
        if (!registration.send(length - MessageHeaderEncoder.ENCODED_LENGTH)) {
            return false;
        }
        registration.numberedSent(nowNs, 0);
        if (withLoad) {
            loadSent(nowNs, number);
        }
        return true;
    }

    private int writeLoad(final long nowNs) {
        if (isUnknown
                || nowNs - functionsSentNs >= FUNCTION_REFRESH_NS && unreportedFunctions() == 0) {
            functionsSentNs = nowNs;
            for (int i = 0, size = load.active.size(); i < size; i++) {
                load.active.get(i).isUnreported = load.active.get(i).callRunNs > 0;
            }
        }
        final WorkerPulseEncoder.FunctionsEncoder group =
                pulse.cores(load.cores)
                        .availableCpu(load.available)
                        .idleCpu(Math.max(0, load.idle))
                        .bookedDemand(Math.min(load.bookedDemand, MAX_UINT32))
                        .startDemand(load.startDemand())
                        .speed(Math.min(load.speed, MAX_SPEED))
                        .faulty(load.isFaulty ? BooleanType.TRUE : BooleanType.FALSE)
                        .functionsCount(Math.min(MAX_FUNCTIONS, unreportedFunctions()));
        for (int i = 0, named = 0; i < load.active.size() && named < MAX_FUNCTIONS; i++) {
            final FunctionUse function = load.active.get(i);
            if (function.isUnreported) {
                named++;
                group.next()
                        .functionId(function.functionId)
                        .cpuNs(function.callCpuNs)
                        .runNs(function.callRunNs)
                        .functionVersion(Integer.toUnsignedLong(function.version));
            }
        }
        return pulse.limit();
    }

    private void loadSent(final long nowNs, final long number) {
        load.reported(MAX_FUNCTIONS);
        isUnknown = false;
        hasNews = false;
        isUrgent = false;
        unconfirmedPulse = number;
        sentNs = nowNs;
        sentCores = load.cores;
        sentAvailable = load.available;
        sentIdle = load.idle;
        sentSpeed = load.speed;
        sentBookedDemand = load.bookedDemand;
        sentFaulty = load.isFaulty;
        // Report bookings as soon as the worker is overloaded, so the balancer can move them.
        final boolean isOverloaded = load.bookedDemand > load.available;
        if (isOverloaded && !wasOverloaded) {

            use.request();
        }
        wasOverloaded = isOverloaded;
    }
}
