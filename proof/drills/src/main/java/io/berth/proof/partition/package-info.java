/**
 * The network partition drill, which runs processes in Linux network namespaces and cuts and heals
 * the links between them. Needs root and iproute2.
 */
package io.berth.proof.partition;
