/** Passes a caller's trace context on to the function, and exports the spans of sampled calls. */
package io.berth.front.trace;
