/** The front end: a stateless process that serves Lambda's HTTP API for a cluster. */
package io.berth.front;
