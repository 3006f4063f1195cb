/** Drills: each injects a fault into a cluster of real processes and checks the guarantees. */
package io.berth.proof.drill;
