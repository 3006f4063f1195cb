/** Runs the rounds of a benchmark on a local cluster. */
package io.berth.proof.rounds;
