/** The logs of functions on a terminal. */
package io.berth.ops.logs;
