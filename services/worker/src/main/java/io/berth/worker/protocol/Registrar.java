package io.berth.worker.protocol;

import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerHelloEncoder;
import io.berth.wire.Downgrade;
import io.berth.wire.StructureCheck;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Sends Hello with backoff until the balancer responds. Retries reuse the nonce, which makes them
 * idempotent (rule 4); a new session or a rejection gets a new nonce.
 */
final class Registrar {
    private static final long FIRST_PAUSE_NS = 200_000_000L;
    private static final long LONGEST_PAUSE_NS = 2_000_000_000L;

    /** A nonce is replaced at this age, because the lease counts from its first transmission. */
    private static final long NONCE_AGE_NS = 800_000_000L;

    private final Registration registration;
    private final EventSender events;
    private final LongSupplier random;
    private final WorkerHelloEncoder hello = new WorkerHelloEncoder();
    private final Downgrade downgrade = new Downgrade(StructureCheck.protocol());
    private long nonceHigh;
    private long nonceLow;
    private long begunNs;
    private long firstSentNs;
    private long nextSendNs;
    private long pauseNs;
    private boolean sent;

    /** See {@link WorkerSettings#labelsWithRuntimes}. */
    private List<String> labelLists;

    /** How many lists of labels the cluster had no room for. */
    private int refusedLists;

    Registrar(
            final Registration registration, final EventSender events, final LongSupplier random) {
        this.registration = registration;
        this.events = events;
        this.random = random;
        labelLists = registration.settings.labelsWithRuntimes();
    }

    /** Uses other labels from now on, and registers again unless that will happen anyway. */
    void relabel(final long nowNs, final List<String> lists) {
        labelLists = lists;
        if (registration.state == RegistrationState.GREETING) {
            newNonce(); // The balancer would ignore the labels of a repeated Hello.
        } else if (registration.state == RegistrationState.REGISTERED && !registration.draining) {
            begin(nowNs);
        }
    }

    /** Drops some automatic labels if they are what keeps the worker from registering. */
    void rejected(final RejectReason reason) {
        if (reason == RejectReason.TOO_MANY_LABELS && hasListToTry()) {
            refusedLists++;
        }
    }

    private boolean hasListToTry() {
        return refusedLists < labelLists.size();
    }

    void begin(final long notBeforeNs) {
        registration.state = RegistrationState.GREETING;
        newNonce();
        nextSendNs = notBeforeNs;
        begunNs = notBeforeNs;
        pauseNs = FIRST_PAUSE_NS;
    }

    /**
     * @return whether the nonce matches the outstanding Hello.
     */
    boolean isAnswer(final long answeredHigh, final long answeredLow) {
        return registration.state == RegistrationState.GREETING
                && sent
                && answeredHigh == nonceHigh
                && answeredLow == nonceLow;
    }

    /**
     * @return the safe start of the lease: the response may be to the first of the identical
     *     Hellos.
     */
    long firstSentNs() {
        return firstSentNs;
    }

    boolean isUnanswered(final long nowNs) {
        return nowNs - begunNs >= registration.settings.unansweredNs();
    }

    int poll(final long nowNs) {
        if (nowNs - nextSendNs < 0) {
            return 0;
        }
        if (sent && nowNs - firstSentNs >= NONCE_AGE_NS) {
            newNonce();
        }
        if (!sendHello()) {
            return 0;
        }
        if (!sent) {
            sent = true;
            firstSentNs = nowNs;
        }
        nextSendNs = nowNs + pauseNs + Math.floorMod(random.getAsLong(), pauseNs / 4);
        pauseNs = Math.min(pauseNs * 2, LONGEST_PAUSE_NS);
        return 1;
    }

    private void newNonce() {
        nonceHigh = random.getAsLong();
        nonceLow = random.getAsLong();
        sent = false;
    }

    private boolean sendHello() {
        final WorkerSettings settings = registration.settings;
        hello.wrapAndApplyHeader(registration.buffer, 0, registration.header)
                .nonceHigh(nonceHigh)
                .nonceLow(nonceLow)
                .incarnation(registration.incarnation)
                .highestTokenSeen(registration.highestTokenSeen)
                .lastCommandApplied(registration.lastCommandApplied)
                .lastEventSent(events.lastAdded())
                .cellEpochSeen(registration.cellEpoch)
                .memoryMb(settings.memoryMb())
                .maxSandboxes(settings.maxSandboxes())
                .zone((short) settings.zone())
                .guestOverheadMb(settings.guestOverheadMb())
                .name(settings.name())
                .endpoint(settings.endpoint())
                .labels(hasListToTry() ? labelLists.get(refusedLists) : settings.labels());
        // The cluster's level is not known yet, and only micro-VMs need the newest form.
        final int version =
                settings.guestOverheadMb() > 0
                        ? WorkerHelloEncoder.guestOverheadMbSinceVersion()
                        : 1;
        return registration.send(
                downgrade.to(version, registration.buffer, hello.limit())
                        - MessageHeaderEncoder.ENCODED_LENGTH);
    }
}
