/** The command {@code berth layers}. */
package io.berth.ops.layers;
