package io.berth.worker.usage;

import io.berth.control.activity.CallStats;
import io.berth.events.usage.Usage;

/** What the sandboxes of one version and memory size have done since the previous increment. */
record Increment(FunctionVersion of, int memoryMb, CallStats stats) {
    Usage usage() {
        return new Usage(
                stats.invocations(),
                Math.round(stats.durationNs() / 1e3),
                Math.round(stats.durationNs() / 1e6 * memoryMb),
                Math.round(stats.cpuNs() / 1e3),
                0);
    }
}
