package io.berth.config;

import java.nio.file.Path;

/** The setting by which a front end and a worker of one host agree to share a process. */
public final class RelaySetting {
    public static final String KEY = "berth.relay.socket";
    public static final String OFF = "off";

    private RelaySetting() {}

    /**
     * Returns the socket at which the worker's process takes a front end, or null if they stay
     * apart.
     */
    public static Path read(final ProcessProperties properties) {
        return OFF.equalsIgnoreCase(properties.text(KEY)) ? null : properties.path(KEY);
    }
}
