/** A worker's record of recent requests and results, which keeps a retry from running twice. */
package io.berth.worker.repeat;
