package io.berth.config;

/** A configuration value is missing or invalid. The one-line message names it. */
public final class ConfigurationException extends RuntimeException {

    public ConfigurationException(final String message) {
        super(message);
    }
}
