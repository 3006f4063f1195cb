package io.berth.config;

/** A configuration value is missing or invalid. The one-line message names it. */
public final class ConfigurationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ConfigurationException(final String message) {
        super(message);
    }
}
