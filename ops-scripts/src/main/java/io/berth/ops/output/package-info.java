/** Formats results as tables, progress lines and JSON. */
package io.berth.ops.output;
