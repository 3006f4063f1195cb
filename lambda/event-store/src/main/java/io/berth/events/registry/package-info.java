/** The registry's tasks that concern the event store. They run in a node or a command. */
package io.berth.events.registry;
