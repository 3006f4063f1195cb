/**
 * Certificates for public hosts, which the leader orders from an ACME server for all front ends.
 */
package io.berth.registry.acme;
