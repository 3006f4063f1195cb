/**
 * Questions for the logs of functions, and their answers, as workers, nodes and tools know them.
 */
package io.berth.logs;
