/** Berth's state machine on SOFAJRaft: three peers, whose leader serves clients over Aeron. */
package io.berth.bench.peers.jraft;
