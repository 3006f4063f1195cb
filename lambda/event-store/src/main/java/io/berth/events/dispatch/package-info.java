/**
 * What the event store's leader does: it runs events, fires schedules and sweeps. These classes
 * last for one leadership, use one thread at a time, and get time and I/O only through their
 * arguments.
 */
package io.berth.events.dispatch;
