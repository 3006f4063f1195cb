/** Prepares local files for deployment as a function's code. */
package io.berth.ops.code;
