/** Gives the place of a dead host's node and event store member to another host. */
package io.berth.registry.moves;
