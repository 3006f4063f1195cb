package io.berth.wire;

import io.berth.schemas.protocol.InvokeFlagsEncoder;

/** The flags of an Invoke as bits of one number, as the schema has them. */
public final class InvokeFlags {
    public static final int MAY_WAIT = InvokeFlagsEncoder.mayWait((short) 0, true);
    public static final int SAFE_TO_REPEAT = InvokeFlagsEncoder.safeToRepeat((short) 0, true);
    public static final int PREVIOUS_ENDED = InvokeFlagsEncoder.previousEnded((short) 0, true);
    public static final int MAY_BOOK = InvokeFlagsEncoder.mayBook((short) 0, true);
    public static final int OUTLIVES_CLIENT = InvokeFlagsEncoder.outlivesClient((short) 0, true);
    public static final int HOLDS_CALLS = InvokeFlagsEncoder.holdsCalls((short) 0, true);

    private static final int FIRST_FLAGS = MAY_WAIT | SAFE_TO_REPEAT | PREVIOUS_ENDED;
    private static final int SECOND_FLAGS = FIRST_FLAGS | MAY_BOOK | OUTLIVES_CLIENT;

    private InvokeFlags() {}

    /**
     * @return the flags that a cell of this feature level knows; it refuses all others.
     */
    public static int known(final int featureLevel) {
        if (featureLevel < 2) {
            return FIRST_FLAGS;
        }
        return featureLevel < 3 ? SECOND_FLAGS : SECOND_FLAGS | HOLDS_CALLS;
    }
}
