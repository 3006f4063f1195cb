package io.berth.worker.process;

import io.netty.channel.EventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * What all {@link RuntimeSession}s of a worker share.
 *
 * @param freezer runs freezes and thaws in order; they can block on a kernel lock.
 * @param telemetryBytes the pool for the buffers of the Telemetry API.
 */
record SessionResources(EventLoop loop, Executor freezer, Semaphore telemetryBytes) {}
