/** Placement state in etcd, one transaction per decision, as in a home-grown balancer. */
package io.berth.bench.peers.etcd;
