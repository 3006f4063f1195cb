/**
 * Runs Berth's state machine outside Aeron Cluster: it applies entries from any log, and serves
 * clients and workers over plain Aeron.
 */
package io.berth.bench.peers.replica;
