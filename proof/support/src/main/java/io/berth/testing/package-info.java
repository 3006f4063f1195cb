/**
 * The test library of all modules: {@link io.berth.testing.Berth} and {@link
 * io.berth.testing.Program} run commands, {@link io.berth.testing.Http} sends requests, and {@link
 * io.berth.testing.Zip} builds archives.
 */
package io.berth.testing;
