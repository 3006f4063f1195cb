/** The state machine in one process over plain Aeron, without a log or durability. */
package io.berth.bench.peers.unreplicated;
