/**
 * Deterministic simulation of a whole cluster in one thread: the real state machine and protocol
 * classes with a simulated Raft log, network, clocks and faults, checked after every entry.
 */
package io.berth.simulation;
