/** The front end's warm-up: a private HTTP server and client, with stand-ins for the cluster. */
package io.berth.front.warmup;
