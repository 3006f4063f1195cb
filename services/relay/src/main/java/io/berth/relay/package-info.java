/**
 * Runs a front end in the process of its host's worker, so that calls pass between them in memory.
 */
package io.berth.relay;
