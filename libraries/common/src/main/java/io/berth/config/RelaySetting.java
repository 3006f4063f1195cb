package io.berth.config;

import java.nio.file.Path;
import java.util.regex.Pattern;

/** The setting by which a front end and a worker of one host agree to share a process. */
public final class RelaySetting {
    public static final String KEY = "berth.relay.socket";
    public static final String OFF = "off";

    /** These would be valid file names, but nobody means them so. */
    private static final Pattern NO_PATH =
            Pattern.compile("(?i)on|true|false|yes|no|none|0|1|(unix|file):.*");

    private RelaySetting() {}

    /**
     * Returns the socket at which the worker's process takes a front end, or null if they stay
     * apart.
     */
    public static Path read(final ProcessProperties properties) {
        final String value = properties.text(KEY, OFF);
        if (NO_PATH.matcher(value).matches()) {
            throw ProcessProperties.bad(KEY, value, OFF + ", or the path of a socket file");
        }
        return OFF.equalsIgnoreCase(value) ? null : properties.path(KEY);
    }
}
