/** One class for each test or benchmark command, as in {@link io.berth.ops.command}. */
package io.berth.proof.command;
