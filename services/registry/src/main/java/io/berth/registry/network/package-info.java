/** Tests of the network paths from a node to the workers. */
package io.berth.registry.network;
