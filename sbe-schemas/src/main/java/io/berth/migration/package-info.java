/**
 * The rules of feature levels 1 to 4, which are those of releases 0.1 to 0.4.
 *
 * <p>A leader of this release raises a lower level to 5 with the first entry of its term, so it
 * never serves at one. The old rules still apply in two cases. A node replays the tail of an old
 * Raft log, which cannot be converted, because each entry must have the effect that it had on the
 * nodes that committed it. Or a leader of release 0.5 runs a cluster whose level was never raised.
 */
package io.berth.migration;
