/** Plugs the runtimes, their sandboxes and the usage reports into a worker. */
package io.berth.worker.lambda;
