/** Drills and measurements with functions in processes. */
package io.berth.proof.process;
