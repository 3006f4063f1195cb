/** Hosts a member of any Raft group on Aeron: the balancer or the event store. */
package io.berth.node.group;
