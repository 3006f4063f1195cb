/** The live view of {@code berth top}. */
package io.berth.ops.top;
