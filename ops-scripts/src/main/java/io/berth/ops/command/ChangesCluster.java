package io.berth.ops.command;

/** Marks a command that changes a cluster, and therefore first prints which cluster. */
interface ChangesCluster {}
