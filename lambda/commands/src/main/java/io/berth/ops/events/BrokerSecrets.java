package io.berth.ops.events;

import io.berth.events.Broker;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.SecretsFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

/** Reads the file with the login for a broker. Its messages never quote the file. */
public final class BrokerSecrets {

    private BrokerSecrets() {}

    public static Map<String, String> read(final Path file, final Broker.Kind kind) {
        return kind == Broker.Kind.SQS
                ? SecretsFile.accessKey(file)
                : SecretsFile.read(file, BrokerSecrets::ofKafka);
    }

    /** Follows Kafka's tools, for which quotes and '#' are part of a value. */
    private static Map<String, String> ofKafka(final Path file, final List<String> lines)
            throws IOException {
        final Properties properties = new Properties();
        properties.load(
                new StringReader(
                        String.join("\n", lines.stream().map(String::stripTrailing).toList())));
        Checks.check(
                !properties.isEmpty(),
                "--secrets: "
                        + file
                        + " has no properties; omit the option if the broker needs no login");
        return properties.stringPropertyNames().stream()
                .collect(Collectors.toMap(key -> key, properties::getProperty));
    }
}
