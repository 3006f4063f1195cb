package io.berth.worker.load;

import io.berth.isolation.CpuTime;

/** A sandbox whose CPU time can be read. Only the meter's thread calls these methods. */
public interface Metered {
    /** Whether it runs a call or has run one recently. This method reads no file. */
    boolean isActive();

    /** The total since its start began. It never decreases. */
    CpuTime cpuTime();
}
