/** Runs a cluster of real processes on this machine, for the commands and the system tests. */
package io.berth.ops.local;
