/**
 * Spreads the news of a replaced host among the members of a Raft group, and keeps that host from
 * voting.
 */
package io.berth.node.roster;
