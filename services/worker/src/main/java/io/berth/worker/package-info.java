/**
 * The worker process. {@link io.berth.worker.BerthWorker} is its main class, and {@link
 * io.berth.worker.WorkerAgent} its main loop.
 */
package io.berth.worker;
