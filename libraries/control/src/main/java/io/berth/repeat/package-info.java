/** Messages with which front ends, nodes and workers deduplicate requests that an SDK retries. */
package io.berth.repeat;
