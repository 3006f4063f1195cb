package io.berth.control.activity;

/** What one version with one memory size has done since the previous increment. */
public record Increment(FunctionVersion of, int memoryMb, CallStats stats) {}
