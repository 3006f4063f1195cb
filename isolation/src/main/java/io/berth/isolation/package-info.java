/**
 * Starts the processes of functions apart from the worker and from each other. Begin with {@link
 * io.berth.isolation.Launcher}; docs/isolation.md says what a function can see and use.
 */
package io.berth.isolation;
