package io.berth.control.activity;

/**
 * Names what is counted.
 *
 * @param version the published version, or 0 for {@code $LATEST}.
 */
public record FunctionVersion(String tenant, String function, int version) {}
