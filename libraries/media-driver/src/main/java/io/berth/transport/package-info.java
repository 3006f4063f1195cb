/** The media driver code shared by nodes, workers and clients. */
package io.berth.transport;
