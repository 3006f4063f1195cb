/**
 * The worker's protocol with the balancer and with callers. It has no I/O, clock or thread, so the
 * simulation runs these same classes. Start at {@link io.berth.worker.protocol.WorkerProtocol}.
 */
package io.berth.worker.protocol;
