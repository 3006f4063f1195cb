/** Connects the worker's protocol to Aeron sessions and payload streams. Single-threaded. */
package io.berth.worker.transport;
