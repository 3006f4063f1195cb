/** {@code berth demo}: replays a trace, kills the leader, and checks every invocation's outcome. */
package io.berth.proof.demo;
