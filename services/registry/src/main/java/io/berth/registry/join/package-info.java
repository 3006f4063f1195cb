/** Admits hosts to a cluster by their tokens, also before it has a leader. */
package io.berth.registry.join;
