/** Reports what functions have used to the event store, and keeps what it has not acknowledged. */
package io.berth.worker.billing;
