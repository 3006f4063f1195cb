/** Manages a node's disk: snapshots, log purging, function code and backups. */
package io.berth.node.storage;
