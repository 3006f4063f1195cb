/** The stand-ins for the balancer and a client in the worker's warm-up. */
package io.berth.worker.warmup;
