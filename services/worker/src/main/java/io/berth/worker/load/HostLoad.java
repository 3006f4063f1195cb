package io.berth.worker.load;

/**
 * The state of a worker's CPUs, with the meaning and units of {@link
 * io.berth.worker.protocol.LoadListener#onHostCpu}.
 */
public record HostLoad(int cores, int available, int idle, int speed) {}
