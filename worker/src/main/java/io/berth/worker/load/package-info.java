/** Measures a worker's CPUs and what its sandboxes use of them, away from the path of a call. */
package io.berth.worker.load;
