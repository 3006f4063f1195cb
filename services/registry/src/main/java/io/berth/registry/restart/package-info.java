/** Passes an operator's restart requests to workers, which only nodes can reach. */
package io.berth.registry.restart;
