/**
 * Reads from {@code docs/internals/protocol/tables.md} which caller and Raft log outcomes are
 * compatible.
 */
package io.berth.simulation.ends;
