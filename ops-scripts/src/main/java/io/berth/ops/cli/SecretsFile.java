package io.berth.ops.cli;

import io.berth.config.SettingsFile;
import io.berth.config.TextFile;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads the file that {@code --secrets} names. Its messages never quote the file. */
public final class SecretsFile {
    public static final String KEY_ID = "aws_access_key_id";
    public static final String SECRET_KEY = "aws_secret_access_key";

    private static final int MAX_BYTES = 64 << 10;

    private SecretsFile() {}

    /** Turns the lines of a file into a login. */
    public interface Format {
        Map<String, String> parse(Path file, List<String> lines) throws IOException;
    }

    /** Returns the access key for S3 or SQS, as {@link #KEY_ID} and {@link #SECRET_KEY}. */
    public static Map<String, String> accessKey(final Path file) {
        return read(file, SecretsFile::ofAws);
    }

    public static Map<String, String> read(final Path file, final Format format) {
        try {
            return format.parse(file, TextFile.lines(file, MAX_BYTES));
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
    private static Map<String, String> ofAws(final Path file, final List<String> lines) {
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
        for (final String key : List.of(KEY_ID, SECRET_KEY)) {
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
                : Map.of(KEY_ID, rows.get(1).get(id), SECRET_KEY, rows.get(1).get(secret));
    }
}
