/** Operations on the nodes of a cluster: status, snapshots, backup, restore, restart and resize. */
package io.berth.ops.cluster;
