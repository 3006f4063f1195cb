/** The entry point of the {@code berth} command, its exit codes and its output streams. */
package io.berth.ops;
