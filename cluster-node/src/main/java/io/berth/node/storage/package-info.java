/** What a node keeps on its disk over time: snapshots, the purging of the log, code and backups. */
package io.berth.node.storage;
