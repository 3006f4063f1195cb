/**
 * The systems that the side-by-side benchmark compares with Berth: Berth's state machine on another
 * Raft library, placement in etcd, and the state machine without a log. Not shipped.
 */
package io.berth.bench.peers;
