/** The HTTP control service on a node's TCP port, with its routes and clients. */
package io.berth.node.control;
