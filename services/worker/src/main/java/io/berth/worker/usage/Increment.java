package io.berth.worker.usage;

import io.berth.control.activity.CallStats;

/** What the sandboxes of one version and memory size have done since the previous increment. */
public record Increment(FunctionVersion of, int memoryMb, CallStats stats) {}
