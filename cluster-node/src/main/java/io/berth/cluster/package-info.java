/**
 * The clustered service around the placement state machine. It decodes log entries, encodes the
 * output, and owns all side effects (counters, egress, timers, snapshots).
 */
package io.berth.cluster;
