/** The worker library, with which a Java server takes the calls of functions. */
package io.berth.server;
