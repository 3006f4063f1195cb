/** Measures a worker's CPU capacity and its sandboxes' CPU use, off the invocation path. */
package io.berth.worker.load;
