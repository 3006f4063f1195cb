/**
 * Keeps a cluster's hosts, tokens, access keys and secrets. It runs in each node's process, and is
 * a client of the balancer.
 */
package io.berth.registry;
