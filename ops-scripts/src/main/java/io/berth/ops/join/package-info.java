/**
 * {@code berth init}, {@code berth join} and their tokens: one command that sets up a whole host.
 */
package io.berth.ops.join;
