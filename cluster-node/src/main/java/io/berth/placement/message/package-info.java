/** The messages that enter and leave the state machine, as reusable objects with their digests. */
package io.berth.placement.message;
