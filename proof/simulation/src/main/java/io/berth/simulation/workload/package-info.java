/** The functions and calls that a simulation generates from its seed. */
package io.berth.simulation.workload;
