package io.berth.ops.events;

import io.berth.config.SettingsFile;
import io.berth.config.TextFile;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.events.Broker;
import io.berth.ops.cli.Checks;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * Reads the file with the login for a broker or for a store of backups. Its messages never quote
 * the file.
 */
public final class BrokerSecrets {
    private static final int MAX_BYTES = 64 << 10;

    private BrokerSecrets() {}

    public static Map<String, String> read(final Path file, final Broker.Kind kind) {
        try {
            final List<String> lines = TextFile.lines(file, MAX_BYTES);
            return kind == Broker.Kind.SQS ? ofSqs(file, lines) : ofKafka(file, lines);
        } catch (final CharacterCodingException | IllegalArgumentException notText) {
            throw new UserError(
                    "--secrets: " + file + " is not a properties file in UTF-8", notText);
        } catch (final IOException failure) {
            throw new UserError(
                    "--secrets: cannot read " + file + ": " + Errors.reason(failure), failure);
        }
    }

    /**
     * Accepts AWS's credentials file with one profile, and the variables as a shell would set them.
     */
    private static Map<String, String> ofSqs(final Path file, final List<String> lines) {
        final List<String> settings =
                lines.stream().map(line -> line.strip().replaceFirst("^export\\s+", "")).toList();
        Checks.check(
                settings.stream().filter(line -> line.startsWith("[")).count() <= 1,
                "--secrets: "
                        + file
                        + " has several profiles; copy the one that you need into a file of its own");
        final Map<String, String> all = new HashMap<>(ofConsole(settings));
        SettingsFile.read(all.isEmpty() ? settings : List.of(), warning -> {})
                .forEach((key, value) -> all.put(key.toLowerCase(Locale.ROOT), value));
        Checks.check(
                !all.containsKey("aws_session_token"),
                "--secrets: "
                        + file
                        + " has temporary credentials, which would expire; use an access key");
        final Map<String, String> login = new HashMap<>();
        for (final String key : List.of(Broker.KEY_ID, Broker.SECRET_KEY)) {
            Checks.check(
                    !all.getOrDefault(key, "").isEmpty(),
                    "--secrets: " + file + " needs a line " + key + "=...");
            login.put(key, all.get(key));
        }
        return login;
    }

    /** Reads the CSV file of AWS's console, and returns nothing for any other. */
    private static Map<String, String> ofConsole(final List<String> lines) {
        final List<List<String>> rows =
                lines.stream()
                        .filter(line -> !line.isEmpty())
                        .map(line -> List.of(line.replace("\"", "").split(" *[,;] *", -1)))
                        .toList();
        if (rows.size() != 2 || rows.get(0).size() != rows.get(1).size()) {
            return Map.of();
        }
        final int id = rows.get(0).indexOf("Access key ID");
        final int secret = rows.get(0).indexOf("Secret access key");
        return id < 0 || secret < 0
                ? Map.of()
                : Map.of(
                        Broker.KEY_ID,
                        rows.get(1).get(id),
                        Broker.SECRET_KEY,
                        rows.get(1).get(secret));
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
