package io.berth.worker.history;

/** Codes for the faults that a drill injects into a process: signals and network faults. */
public final class Strike {
    /** SIGCONT, which resumes the process. */
    public static final int CONT = 18;

    /** SIGSTOP, which pauses the process. */
    public static final int STOP = 19;

    /** A network partition cuts the process off from others. */
    public static final int CUT = 1_001;

    /** The network fault is over, and the process is reachable again. */
    public static final int HEALED = 1_002;

    /** Messages to and from the process are lost or reordered. */
    public static final int LOSSY = 1_003;

    private Strike() {}
}
