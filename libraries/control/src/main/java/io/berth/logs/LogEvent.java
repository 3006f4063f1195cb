package io.berth.logs;

/** A line that a function has printed, with its position. */
public record LogEvent(LogPosition position, String text) {}
