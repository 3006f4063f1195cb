/** Starts, loads, disrupts and checks local clusters for all drills and benchmarks. */
package io.berth.proof.harness;
