/**
 * Counts what each function does on this worker. The counts feed the worker's metrics, its
 * responses to activity queries, and the usage history in the event store.
 */
package io.berth.worker.usage;
