/** HTTP on Netty: requests, answers, routes, and the bounds of connections and memory. */
package io.berth.front.http;
