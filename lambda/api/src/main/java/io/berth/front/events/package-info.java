/** The routes that need the event store: asynchronous invocations, their settings and schedules. */
package io.berth.front.events;
