package io.berth.client.protocol;

import io.berth.schemas.protocol.InvokeEncoder;
import io.berth.wire.CallAttributes;
import io.berth.wire.PayloadLimits;

/**
 * What a caller asks for. Mutable and reusable: {@link ClientProtocol#invoke} copies what it needs.
 * Durations in nanoseconds.
 */
public final class InvokeRequest {
    /** Any zone will do. */
    public static final int ANY_ZONE = 255;

    /** The intended start is the time of the call itself. */
    public static final long NOT_SCHEDULED = Long.MIN_VALUE;

    private static final int NO_HANDLE = -1;
    private static final InvokeRequest DEFAULTS = new InvokeRequest();

    private int functionHandle = NO_HANDLE;
    private long functionId;
    private int payloadLength;
    private long deadlineNs = 30_000_000_000L;
    private long beginWithinNs;
    private long intendedStartNs = NOT_SCHEDULED;
    private boolean mayWait = true;
    private boolean safeToRepeat;
    private boolean mayBook = true;
    private int priority = 1;
    private int zone = ANY_ZONE;
    private CallAttributes attributes = CallAttributes.NONE;
    private boolean wantsStream;

    /** Back to the defaults. */
    public InvokeRequest reset() {
        copyFrom(DEFAULTS);
        return this;
    }

    void copyFrom(final InvokeRequest other) {
        functionHandle = other.functionHandle;
        functionId = other.functionId;
        payloadLength = other.payloadLength;
        deadlineNs = other.deadlineNs;
        beginWithinNs = other.beginWithinNs;
        intendedStartNs = other.intendedStartNs;
        mayWait = other.mayWait;
        safeToRepeat = other.safeToRepeat;
        mayBook = other.mayBook;
        priority = other.priority;
        zone = other.zone;
        attributes = other.attributes;
        wantsStream = other.wantsStream;
    }

    /**
     * @param handle from {@link ClientProtocol#function}; the protocol resolves its name when it
     *     has to.
     */
    public InvokeRequest functionHandle(final int handle) {
        this.functionHandle = handle;
        return this;
    }

    /**
     * @param id an id that the caller has resolved; used when no handle is set.
     */
    public InvokeRequest functionId(final long id) {
        this.functionId = id;
        return this;
    }

    /**
     * @param length bytes, 0 to {@link PayloadLimits#WHOLE}.
     */
    public InvokeRequest payloadLength(final int length) {
        this.payloadLength = length;
        return this;
    }

    /**
     * @param durationNs the whole call ends within this, counted on the local monotonic clock from
     *     the call of invoke. Where the run may begin as late as that, the balancer is given an
     *     eighth less, at most 100 ms, so that its word, with the cause, comes first.
     */
    public InvokeRequest deadlineNs(final long durationNs) {
        this.deadlineNs = durationNs;
        return this;
    }

    /**
     * @param durationNs the run must have begun within this; 0: as the deadline.
     */
    public InvokeRequest beginWithinNs(final long durationNs) {
        this.beginWithinNs = durationNs;
        return this;
    }

    /**
     * @param timeNs on the clock of {@code nowNs}: when the call was meant to start, so that a late
     *     sender hides nothing.
     */
    public InvokeRequest intendedStartNs(final long timeNs) {
        this.intendedStartNs = timeNs;
        return this;
    }

    /**
     * @param allowed may wait in the balancer's queue for a sandbox.
     */
    public InvokeRequest mayWait(final boolean allowed) {
        this.mayWait = allowed;
        return this;
    }

    /**
     * @param safe may run more than once: repeated by itself when a worker or the client id is
     *     lost.
     */
    public InvokeRequest safeToRepeat(final boolean safe) {
        this.safeToRepeat = safe;
        return this;
    }

    /**
     * @param allowed may run under a booking, where the settings of the client want them.
     */
    public InvokeRequest mayBook(final boolean allowed) {
        this.mayBook = allowed;
        return this;
    }

    /**
     * @param priorityClass 0 (first) to 2.
     */
    public InvokeRequest priority(final int priorityClass) {
        this.priority = priorityClass;
        return this;
    }

    /**
     * @param preferredZone 0 to 63, or {@link #ANY_ZONE}.
     */
    public InvokeRequest zone(final int preferredZone) {
        this.zone = preferredZone;
        return this;
    }

    /**
     * @param sent travel with the call to its sandbox.
     */
    public InvokeRequest attributes(final CallAttributes sent) {
        this.attributes = sent;
        return this;
    }

    /**
     * @param wanted the result is told in parts as it comes, and not with the end of the call.
     */
    public InvokeRequest wantsStream(final boolean wanted) {
        this.wantsStream = wanted;
        return this;
    }

    public CallAttributes attributes() {
        return attributes;
    }

    public boolean wantsStream() {
        return wantsStream;
    }

    /** Whether the payload is too long for one message. */
    public boolean isLarge() {
        return payloadLength > PayloadLimits.INLINE;
    }

    /** Whether a Run says all of it. */
    boolean fitsRun() {
        return attributes == CallAttributes.NONE && !wantsStream && !isLarge();
    }

    public int functionHandle() {
        return functionHandle;
    }

    public long functionId() {
        return functionId;
    }

    public int payloadLength() {
        return payloadLength;
    }

    public long deadlineNs() {
        return deadlineNs;
    }

    public long beginWithinNs() {
        return beginWithinNs;
    }

    public long intendedStartNs() {
        return intendedStartNs;
    }

    public boolean mayWait() {
        return mayWait;
    }

    public boolean safeToRepeat() {
        return safeToRepeat;
    }

    public boolean mayBook() {
        return mayBook;
    }

    public int priority() {
        return priority;
    }

    public int zone() {
        return zone;
    }

    /** Writes what the balancer decides by; the rest is up to who sends it. */
    void writeTo(final InvokeEncoder message) {
        message.payloadLength(payloadLength)
                .priority((short) priority)
                .zone((short) zone)
                .flags()
                .clear()
                .mayWait(mayWait)
                .safeToRepeat(safeToRepeat);
    }

    /**
     * @param named whether the handle is that of a name.
     */
    boolean isValid(final boolean named) {
        return payloadLength >= 0
                && attributes != null
                && deadlineNs > 0
                && priority >= 0
                && priority <= 2
                && zone >= 0
                && zone <= ANY_ZONE
                && (named || (functionHandle < 0 && functionId > 0));
    }
}
