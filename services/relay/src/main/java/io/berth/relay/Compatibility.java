package io.berth.relay;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.config.ResponsePorts;
import io.berth.front.BerthFrontEnd;
import io.berth.front.tls.PublicPorts;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides whether a front end would run in a worker's process just as it would in its own. */
final class Compatibility {
    /** Identifies the installed files as they were when this process started. */
    static final String BUILD = build();

    /** The variables that could configure a front end. */
    private static final Pattern SETTING =
            Pattern.compile("(BERTH_(?!RESTART$|WARM_UP_WAIT$|JAVA_|WORKER_)|OTEL_).*");

    private final TlsSettings tls;
    private final LinkSettings links;
    private final ResponsePorts ports;
    private final PublicPorts open;

    Compatibility(final Path settings) {
        final ProcessProperties properties = ProcessProperties.load(settings);
        final TlsSettings given = TlsSettings.read(properties);
        tls = given.isOn() ? given : TlsSettings.OFF;
        links = given.links();
        ports = ResponsePorts.read(properties);
        open = PublicPorts.read(properties);
    }

    private static String build() {
        try {
            final File code =
                    new File(
                            BerthFrontEnd.class
                                    .getProtectionDomain()
                                    .getCodeSource()
                                    .getLocation()
                                    .toURI());
            return code.getName() + " " + code.length() + " " + code.lastModified();
        } catch (final URISyntaxException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Returns the settings in an environment, as text that two processes can compare. */
    static String settingsIn(final Map<String, String> environment) {
        final Map<String, String> settings = new TreeMap<>(environment);
        settings.keySet().removeIf(SETTING.asMatchPredicate().negate());
        // Of the options for the JVM, only system properties change what a front end does.
        Stream.of(environment.getOrDefault("BERTH_JAVA_OPTS", "").split("\\s+"))
                .filter(option -> option.startsWith("-D"))
                .forEach(option -> settings.put(option, ""));
        return settings.toString();
    }

    /** Returns why the front end needs a process of its own, if it does. */
    Optional<String> obstacle(final Path settings, final String build, final String environment) {
        if (!build.equals(BUILD)) {
            return Optional.of("the worker runs another build of Berth until it is restarted");
        }
        if (!environment.isEmpty() && !environment.equals(settingsIn(System.getenv()))) {
            return Optional.of(
                    "its BERTH_ or OTEL_ variables or -D options differ from the worker's; give both the same, or use the settings files");
        }
        try {
            final Compatibility other = new Compatibility(settings);
            if (!other.open.areAllowed()) {
                return Optional.of(
                        "the worker may not bind its public ports until it is restarted with CAP_NET_BIND_SERVICE");
            }
            if (tls.mode() != other.tls.mode()) {
                return differs(TlsSettings.KEY);
            }
            if (links.mode() != other.links.mode()) {
                return differs(LinkSettings.KEY);
            }
            if (links.isOn() && !links.except().equals(other.links.except())) {
                return differs(LinkSettings.EXCEPT);
            }
            if (tls.isOn() && !tls.readAuthority().equals(other.tls.readAuthority())) {
                return differs(TlsSettings.CA);
            }

            return ports.equals(other.ports) ? Optional.empty() : differs(ResponsePorts.KEY);
        } catch (final ConfigurationException invalid) {
            return Optional.empty(); // The start of the front end reports it.
        }
    }

    private static Optional<String> differs(final String key) {
        return Optional.of("the worker was started with another value of " + key);
    }
}
