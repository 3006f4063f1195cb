/** The worker's control service, through which nodes query worker-local state over TCP. */
package io.berth.worker.control;
