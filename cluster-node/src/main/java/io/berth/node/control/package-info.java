/**
 * The HTTP service on a node's TCP port, its routes, and the clients that call it and the workers.
 */
package io.berth.node.control;
