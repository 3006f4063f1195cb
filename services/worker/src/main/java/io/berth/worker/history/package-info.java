/**
 * Event histories for the correctness checker. Workers record one if {@code
 * berth.worker.history.dir} is set; drills and their clients use the same format.
 */
package io.berth.worker.history;
