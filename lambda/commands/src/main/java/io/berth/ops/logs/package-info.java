/** Formats function logs for a terminal. */
package io.berth.ops.logs;
