/**
 * Syncs changes to a majority of disks, finds damaged or divergent data, and fetches a sound copy.
 */
package io.berth.node.repair;
