/** The commands for asynchronous invocations and schedules. */
package io.berth.ops.events;
