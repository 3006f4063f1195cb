/** The client of the event store, which keeps asynchronous invocations and schedules. */
package io.berth.events;
