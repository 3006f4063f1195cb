package io.berth.templates.serverless;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.document.DocumentException;
import io.berth.routes.HttpRoute;
import io.berth.templates.Application;
import io.berth.templates.Inputs;
import io.berth.templates.MissingValue;
import io.berth.templates.QueueBroker;
import io.berth.templates.project.Templates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A directory with a Serverless file, whose first two lines name the service and its provider. */
final class Project {
    final Map<String, String> parameters = new HashMap<>();
    final Set<String> secrets = new HashSet<>();
    final Map<String, String> environment = new HashMap<>();
    String stage;
    boolean rebuilds;

    private final Path directory;

    Project(final Path directory) {
        this.directory = directory;
    }

    Path write(final String name, final String text) {
        try {
            Files.createDirectories(directory.resolve(name).getParent());
            return Files.writeString(directory.resolve(name), text);
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    Application readWhole(final String text) {
        return Templates.read(
                write("serverless.yml", text),
                new Inputs(
                        "acme",
                        null,
                        stage,
                        null,
                        parameters,
                        environment,
                        label -> "http://" + label + ".test/",
                        secrets,
                        region -> QueueBroker.ASSUMED,
                        Map.of(),
                        rebuilds));
    }

    /** Reads a service whose {@code provider} has more keys, in flow style. */
    Application read(final String provider, final String rest) {
        return readWhole("service: shop\nprovider: {name: aws, " + provider + "}\n" + rest);
    }

    /** Returns the message with which a service is refused, without the directory. */
    String refusal(final String provider, final String rest) {
        return assertThrows(DocumentException.class, () -> read(provider, rest))
                .getMessage()
                .replace(directory + "/", "");
    }

    static List<String> routes(final Application application) {
        return application.sites().stream()
                .flatMap(site -> site.routes().stream())
                .map(
                        route ->
                                route.key()
                                        + " "
                                        + route.function()
                                        + " "
                                        + route.format()
                                        + " "
                                        + route.authorizer())
                .toList();
    }

    static HttpRoute route(final Application application, final String key) {
        return application.sites().stream()
                .flatMap(site -> site.routes().stream())
                .filter(route -> route.key().equals(key))
                .findFirst()
                .orElseThrow();
    }

    static List<String> missing(final Application application) {
        return application.missing().stream().map(MissingValue::name).sorted().toList();
    }

    /** Returns the line and the subject of each omission that matters, or of each that does not. */
    static List<String> omissions(final Application application, final boolean matters) {
        return application.omissions().stream()
                .filter(one -> one.matters() == matters)
                .map(one -> one.position().line() + " " + one.subject())
                .toList();
    }
}
