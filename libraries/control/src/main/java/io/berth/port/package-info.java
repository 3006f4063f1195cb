/** The HTTP server of all control and metrics ports. */
package io.berth.port;
