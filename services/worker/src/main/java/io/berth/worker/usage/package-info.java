/**
 * Counts what each function does on this worker. The counts feed the worker's metrics, its
 * responses to activity queries, and the platform's usage history.
 */
package io.berth.worker.usage;
