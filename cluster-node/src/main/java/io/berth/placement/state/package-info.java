/**
 * The replicated state. {@link io.berth.placement.state.PlacementState} holds tables with one
 * record per worker, sandbox, function or call, and the lists, heaps and counts over them. The
 * package also has the snapshot format, the digest and the invariants. It makes no decisions.
 */
package io.berth.placement.state;
