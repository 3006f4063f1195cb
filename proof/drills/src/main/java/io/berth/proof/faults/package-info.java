/** Reports and history files of {@code berth simulate-faults}. */
package io.berth.proof.faults;
