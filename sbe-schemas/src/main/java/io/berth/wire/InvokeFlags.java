package io.berth.wire;

import io.berth.schemas.protocol.InvokeFlagsEncoder;

/** The bit masks of an Invoke message's flags, as the schema defines them. */
public final class InvokeFlags {
    public static final int MAY_WAIT = InvokeFlagsEncoder.mayWait((short) 0, true);
    public static final int SAFE_TO_REPEAT = InvokeFlagsEncoder.safeToRepeat((short) 0, true);
    public static final int PREVIOUS_ENDED = InvokeFlagsEncoder.previousEnded((short) 0, true);
    public static final int MAY_BOOK = InvokeFlagsEncoder.mayBook((short) 0, true);
    public static final int OUTLIVES_CLIENT = InvokeFlagsEncoder.outlivesClient((short) 0, true);
    public static final int HOLDS_CALLS = InvokeFlagsEncoder.holdsCalls((short) 0, true);
    public static final int FOLLOWS_ADVICE = InvokeFlagsEncoder.followsAdvice((short) 0, true);

    public static final int MAY_STAND = InvokeFlagsEncoder.mayStand((short) 0, true);
    public static final int IN_BACKGROUND = InvokeFlagsEncoder.inBackground((short) 0, true);

    /** Either flag shows that the request's call can run under a booking. */
    public static final int TAKES_BOOKING = MAY_BOOK | MAY_STAND;

    private InvokeFlags() {}
}
