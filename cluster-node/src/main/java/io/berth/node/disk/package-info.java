/**
 * The files in which Aeron keeps a node's log and snapshots: their checksums, how far they are
 * synced, and their recovery after a power loss. Nothing here needs a running node.
 */
package io.berth.node.disk;
