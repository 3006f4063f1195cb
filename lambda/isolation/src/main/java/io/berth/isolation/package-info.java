/**
 * Runs function processes isolated from the worker and from each other. Start reading at {@link
 * io.berth.isolation.Launcher}; docs/lambda/operate/isolation.md describes what a function can see
 * and use.
 */
package io.berth.isolation;
