/** {@code berth bench snapshot}: measures how a snapshot of a large state delays callers. */
package io.berth.proof.snapshot;
