/** The replacement of the master key, the CA and the keys of hosts, while the cluster serves. */
package io.berth.registry.rotation;
