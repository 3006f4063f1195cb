/** Samples the resource use of processes over time, and detects leaks. */
package io.berth.proof.watch;
