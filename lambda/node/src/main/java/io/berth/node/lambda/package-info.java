/** The routes and threads that the platform adds to a node. */
package io.berth.node.lambda;
