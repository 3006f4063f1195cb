/**
 * Finds a host's interpreters, and builds the command and environment of a function. Each runtime
 * is one class.
 */
package io.berth.worker.runtime;
