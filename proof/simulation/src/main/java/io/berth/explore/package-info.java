/**
 * Bounded model checking: runs the real state machine and the real client and worker protocol
 * classes with a few processes, and explores every possible event up to a given depth.
 */
package io.berth.explore;
