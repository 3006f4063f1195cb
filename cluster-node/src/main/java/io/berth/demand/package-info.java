/**
 * Sizes functions by their work (rule 62). It reads the replicated state but is no part of it: only
 * the leader keeps the clients' reports, and a new leader has them again within a second.
 */
package io.berth.demand;
