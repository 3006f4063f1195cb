package io.berth.proof.load;

/** The time and function of every call of a load. They never depend on the responses. */
public interface LoadSchedule {
    /** Number of invocations. */
    int size();

    /** Returns the intended start of call {@code i} after the load's start; never decreases. */
    long arrivalNs(int i);

    /** Returns the index of the function that call {@code i} invokes. */
    int functionIndex(int i);

    /** Ends an open-ended schedule after {@code count} calls. Call only on the load's thread. */
    default void endAfter(final int count) {
        // A schedule of fixed length ignores this.
    }

    /** How long the synthetic run of invocation {@code i} takes, in nanoseconds. */
    long runNs(int i);
}
