/**
 * Calls functions for the front end and the event store, and runs at most one attempt of each
 * request.
 */
package io.berth.invoker;
