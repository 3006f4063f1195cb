package io.berth.worker.runtime;

import java.util.List;
import java.util.Map;

/**
 * How a runtime starts without a function.
 *
 * @param command contains nothing of the function.
 * @param extras what the bootstrap must learn of the function besides its environment.
 */
record SpareCommand(List<String> command, Map<String, String> extras) {}
