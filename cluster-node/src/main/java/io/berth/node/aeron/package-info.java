/**
 * Adjusts Aeron Cluster's elections, clocks and idle strategies for fast fail-over and low idle
 * CPU.
 */
package io.berth.node.aeron;
