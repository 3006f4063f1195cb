/** The settings, keys, locks and counters of one member of any Raft group. */
package io.berth.node.member;
