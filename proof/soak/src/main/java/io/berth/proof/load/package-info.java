/** Open-loop load generation through the real client, and statistics of the outcomes. */
package io.berth.proof.load;
