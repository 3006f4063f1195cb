/** Collects failed checks and draws plots of measurements. */
package io.berth.proof.output;
