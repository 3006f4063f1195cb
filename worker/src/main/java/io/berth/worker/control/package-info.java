/** The control service of a worker: what only it knows, told to nodes over TCP. */
package io.berth.worker.control;
