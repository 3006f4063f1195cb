package io.berth.ops.install;

import io.berth.config.ProcessProperties;
import io.berth.config.TextFile;
import io.berth.ops.UserError;
import io.berth.ops.cluster.PropertiesFile;
import io.berth.ops.output.PlainText;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Edits the settings file of a node or worker, and keeps all settings that it does not set. */
public final class HostSettings {
    /** The user account that runs the services. */
    private static final String USER = "berth";

    private static final int MAX_BYTES = 4 << 20;

    private final Path file;
    private final ProcessProperties stored;
    private final Map<String, String> news = new LinkedHashMap<>();

    public HostSettings(final Path file) {
        this.file = file;
        stored = Files.exists(file) ? read(file) : null;
    }

    private static ProcessProperties read(final Path file) {
        return ProcessProperties.load(file, Map.of(), new Properties());
    }

    /** Returns whether the file does not exist yet. */
    public boolean isNew() {
        return stored == null;
    }

    /** Returns the key's value in the file, or null if it has none. */
    public String stored(final String key) {
        return isNew() ? null : stored.text(key);
    }

    /** Sets the key to the first non-null of the given, stored and default value. Returns it. */
    public String set(final String key, final Object given, final Object otherwise) {
        final Object value = given != null ? given : stored(key) != null ? stored(key) : otherwise;
        final String text = value == null ? null : value.toString().strip();
        if (text != null && !text.equals(stored(key))) {
            news.put(key, text);
        }
        return text;
    }

    /** Describes the stored values that writing would replace. */
    public List<String> changes() {
        return news.keySet().stream()
                .filter(key -> stored(key) != null)
                .map(key -> key + "=" + news.get(key) + " (was " + stored(key) + ")")
                .toList();
    }

    /**
     * Writes the file atomically.
     *
     * @param check loads a draft of the file, and throws if the process would not start with it.
     */
    public void write(final Consumer<Path> check) throws IOException {
        makeDirectories(file.getParent());
        final Path target = isNew() ? file : file.toRealPath();
        final Path draft = Files.createTempFile(target.getParent(), "settings", ".new");
        try {
            Files.write(
                    draft,
                    isNew()
                            ? List.of(
                                    "# Berth's configuration.md lists all keys. Changes take effect at the next start.")
                            : TextFile.lines(file, MAX_BYTES));
            PropertiesFile.update(draft, news);
            final ProcessProperties written = read(draft);
            news.forEach(
                    (key, value) -> {
                        if (!value.equals(written.text(key, ""))) {
                            throw new UserError(
                                    key
                                            + ": '"
                                            + PlainText.printable(value)
                                            + "' is not allowed in a settings file: remove quotes, comment characters and line breaks");
                        }
                    });
            check.accept(draft);
            Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-r--r--"));
            DurableFiles.rename(draft, target);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Creates missing directories with mode 755, so the service can enter them under any umask. */
    public static void makeDirectories(final Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            makeDirectories(directory.getParent());
            Files.setPosixFilePermissions(
                    Files.createDirectory(directory), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    /** Creates a directory that the service owns. A non-empty directory is left unchanged. */
    public static void makeForService(final Path directory) throws IOException {
        makeDirectories(directory);
        try (Stream<Path> content = Files.list(directory)) {
            if (content.allMatch(one -> one.endsWith("lost+found"))) {
                Files.setPosixFilePermissions(
                        directory, PosixFilePermissions.fromString("rwxr-x---"));
                giveToService(directory);
            }
        }
    }

    /** Makes the service user own the path, if this process is root and that user exists. */
    public static void giveToService(final Path path) throws IOException {
        try {
            if ("root".equals(System.getProperty("user.name"))) {
                Files.setOwner(
                        path,
                        path.getFileSystem()
                                .getUserPrincipalLookupService()
                                .lookupPrincipalByName(USER));
            }
        } catch (final UserPrincipalNotFoundException ignored) {
            // Without a service user, root runs the service and keeps the file.
        }
    }
}
