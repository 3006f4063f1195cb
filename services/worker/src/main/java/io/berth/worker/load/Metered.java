package io.berth.worker.load;

import io.berth.kernel.CpuTime;

/** A sandbox whose CPU time can be read. Only the meter's thread calls these methods. */
public interface Metered {
    /** Returns whether the sandbox is running a call or did so recently. Reads no file. */
    boolean isActive();

    /** Returns the sandbox's cumulative CPU time, including its startup. */
    CpuTime cpuTime();

    /** Returns the most memory that the sandbox has used, or 0 if that cannot be measured. */
    default long peakMemoryBytes() {
        return 0;
    }
}
