/** The levels and events of Lambda's logs, and the search of a worker's log files. */
package io.berth.worker.output;
