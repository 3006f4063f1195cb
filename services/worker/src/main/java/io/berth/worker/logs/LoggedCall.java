package io.berth.worker.logs;

/** A call, to a {@link SandboxLog}. Its ids are asked for only when something is printed. */
public interface LoggedCall {
    /** The id that the caller was told. The runs of one booking share it. */
    long placedId();

    /** The id that the function was told. */
    String requestId();

    /** Whether the caller has asked for the end of the output. */
    boolean wantsTail();
}
