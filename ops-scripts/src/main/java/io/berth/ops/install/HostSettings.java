package io.berth.ops.install;

import io.berth.config.ProcessProperties;
import io.berth.config.SettingsFile;
import io.berth.config.TextFile;
import io.berth.errors.UserError;
import io.berth.storage.DurableFiles;
import io.berth.storage.PrivateFiles;
import io.berth.text.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;

/** Edits the settings file of a node or worker, and keeps all settings that it does not set. */
public final class HostSettings {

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

    /** Returns whether the key will have a value once the file is written. */
    public boolean has(final String key) {
        return news.containsKey(key) || stored(key) != null;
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
            SettingsFile.set(draft, news);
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
            if (isNew()) {
                view(draft).setPermissions(PosixFilePermissions.fromString("rw-r--r--"));
                DurableFiles.rename(draft, target);
            } else {
                // This keeps the owner and mode, which an operator may have restricted.
                DurableFiles.write(target, Files.readAllBytes(draft));
            }
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Creates missing directories with mode 755, so the service can enter them under any umask. */
    public static void makeDirectories(final Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            makeDirectories(directory.getParent());
            view(PrivateFiles.createDirectory(directory))
                    .setPermissions(PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    /** Returns a view that never changes the target of a symbolic link. */
    static PosixFileAttributeView view(final Path path) {
        return Files.getFileAttributeView(
                path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }
}
