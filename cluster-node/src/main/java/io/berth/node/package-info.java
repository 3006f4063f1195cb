/** The node process: configuration, start-up, supervision, shutdown and monitoring. */
package io.berth.node;
