/** The messages between the event store and its client. They are not a public API. */
package io.berth.events.wire;
