/**
 * Checks the protocol's invariants using only the records of clients, workers and fault-injection
 * tests, never the balancer's own counters.
 */
package io.berth.history;
