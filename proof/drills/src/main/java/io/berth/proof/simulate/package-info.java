/**
 * {@code berth simulate}: the real state machine and the real protocols of clients and workers,
 * driven by a trace in one thread and in virtual time. Only the network, the sandboxes and their
 * CPUs are modelled. {@code docs/lambda/operate/placement.md} defines the figures.
 */
package io.berth.proof.simulate;
