/** Reads a public cloud's trace and turns it into a plan of arrivals. */
package io.berth.proof.trace;
