/** Drills in which warm functions must keep serving while no node can be reached. */
package io.berth.proof.outage;
