/** Tests of the network paths between hosts. */
package io.berth.node.network;
