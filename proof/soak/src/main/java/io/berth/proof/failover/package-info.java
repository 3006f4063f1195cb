/** Kills or pauses nodes of a cluster under load, and measures the effect on clients. */
package io.berth.proof.failover;
