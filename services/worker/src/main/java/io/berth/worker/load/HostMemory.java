package io.berth.worker.load;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/** The memory of a worker's host, or of its container if that has less. */
public record HostMemory(long totalMb) {
    private static final long MIN_RESERVE_MB = 1_024;
    private static final long MIN_OFFER_MB = 128;
    private static final long MAX_OFFER_MB = 1 << 24;

    public static HostMemory ofThisHost() {
        return new HostMemory(
                ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                                .getTotalMemorySize()
                        >> 20);
    }

    /** Returns the memory for sandboxes that leaves enough for the system and Berth's JVMs. */
    public int offerMb() {
        final long left = totalMb - Math.max(MIN_RESERVE_MB, totalMb / 4);
        return (int) Math.min(MAX_OFFER_MB, Math.max(MIN_OFFER_MB, left));
    }

    /** Returns a warning if the host has less memory than a worker offers. */
    public Optional<String> shortage(final int offeredMb) {
        return offeredMb <= totalMb
                ? Optional.empty()
                : Optional.of(
                        "berth.worker.memory.mb offers %s MB to sandboxes, but this host has only %s MB"
                                .formatted(offeredMb, totalMb));
    }
}
