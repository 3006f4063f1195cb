package io.berth.tls;

import io.berth.config.AddressList;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.config.TextFile;
import io.berth.tls.TlsSettings.Mode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Whether a process sends its calls and its cluster's traffic over TLS links instead of UDP.
 *
 * @param except the peers that may still use UDP if links are required.
 */
public record LinkSettings(Mode mode, AddressList except) {
    public static final String KEY = "berth.links";
    public static final String EXCEPT = "berth.links.except";

    /** The distance of the TCP port for links from the first port of a node, member or worker. */
    public static final int PORT_OFFSET = 5;

    /** A CA's file with this line makes commands and Java clients require links. */
    public static final String REQUIRED_LINE = KEY + "=required";

    public static final LinkSettings OFF = new LinkSettings(Mode.OFF, AddressList.EMPTY);
    public static final LinkSettings OPTIONAL = new LinkSettings(Mode.OPTIONAL, AddressList.EMPTY);
    public static final LinkSettings REQUIRED = new LinkSettings(Mode.REQUIRED, AddressList.EMPTY);

    private static final String VARIABLE = "BERTH_LINKS";

    /** A spelling that is not recognised would silently allow UDP. */
    private static final Pattern ANY_REQUIRED_LINE =
            Pattern.compile("(?i)\\h*berth\\.links[\\h=:]+[\"']?required\\b.*");

    static LinkSettings read(final ProcessProperties properties, final Mode tls) {
        final Mode mode = properties.choice(KEY, Mode.class, Mode.OFF);
        if (mode != Mode.OFF && tls == Mode.OFF) {
            throw new ConfigurationException(
                    "%s needs the cluster's certificates: turn on %s first, or set %1$s=off"
                            .formatted(KEY, TlsSettings.KEY));
        }
        try {
            return new LinkSettings(mode, AddressList.parse(properties.text(EXCEPT, "")));
        } catch (final IllegalArgumentException entry) {
            throw ProcessProperties.bad(
                    EXCEPT,
                    entry.getMessage(),
                    "IP addresses or networks without a port, such as 10.0.0.7, 10.0.5.0/24");
        }
    }

    /** Returns what the environment asks of a program without a settings file, or else null. */
    static LinkSettings ofEnvironment() {
        final String value = System.getProperty(KEY, System.getenv(VARIABLE));
        return switch (value == null ? "" : value.strip().toLowerCase(Locale.ROOT)) {
            case "" -> null;
            case "off" -> OFF;
            case "optional" -> OPTIONAL;
            case "required" -> REQUIRED;
            default -> throw ProcessProperties.bad(VARIABLE, value, "off, optional or required");
        };
    }

    /** Returns what a CA's file asks of the programs that use it. The file may be null. */
    public static LinkSettings ofAuthority(final Path file) {
        try {
            return file != null
                            && TextFile.lines(file, 1 << 20).stream()
                                    .anyMatch(ANY_REQUIRED_LINE.asMatchPredicate())
                    ? REQUIRED
                    : OPTIONAL;
        } catch (final IOException unreadable) {
            // The links then fail with the reason, where UDP would hide it.
            return REQUIRED;
        }
    }

    public boolean isOn() {
        return mode != Mode.OFF;
    }

    public boolean isRequired() {
        return mode == Mode.REQUIRED;
    }

    /** Returns whether any peer may still use UDP. */
    public boolean allowsUdp() {
        return !isRequired() || !except.equals(AddressList.EMPTY);
    }

    /** Returns the value of {@link #KEY}. */
    public String modeName() {
        return mode.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the settings that a peer has reported. An unknown mode counts as off. */
    public static LinkSettings ofPeer(final String modeName, final String except) {
        return new LinkSettings(
                Stream.of(Mode.values())
                        .filter(one -> one.name().equalsIgnoreCase(modeName))
                        .findFirst()
                        .orElse(Mode.OFF),
                AddressList.parse(except));
    }
}
