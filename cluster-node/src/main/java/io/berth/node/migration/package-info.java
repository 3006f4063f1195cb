/**
 * Converts a node's files from the formats of older releases. Snapshots need no conversion, because
 * each feature level only adds records. The rules for an old Raft log are in {@link
 * io.berth.migration}.
 */
package io.berth.node.migration;
