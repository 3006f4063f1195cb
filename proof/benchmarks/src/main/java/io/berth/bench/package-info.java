/**
 * Benchmarks of the cost of applying a log entry to the state machine in isolation. They use
 * simulated fleets of a thousand to a million sandboxes, built with ordinary commands.
 */
package io.berth.bench;
