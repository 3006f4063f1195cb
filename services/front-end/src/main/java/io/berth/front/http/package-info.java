/** The HTTP server, built on Netty: requests, responses, routes, and resource limits. */
package io.berth.front.http;
