/** The event store's deterministic state machine, over a sorted key-value store. */
package io.berth.events.state;
