/** Checks the rules of the protocol after each log entry of a simulation. */
package io.berth.simulation.check;
