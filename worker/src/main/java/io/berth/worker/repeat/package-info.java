/** What a worker remembers so that a request that is sent again runs once. */
package io.berth.worker.repeat;
