package io.berth.front.access;

import io.berth.config.ConfigurationException;
import io.berth.config.SettingsFile;
import io.berth.config.TextFile;
import io.berth.wire.NameText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A file of access keys, a line each: {@code ID = TENANT/SECRET}. Safe from any thread. */
public final class AccessKeys {
    /** What commands call such a file. */
    public static final String FILE_NAME = "access.keys";

    private static final Pattern ID = Pattern.compile("[\\w-]{1,128}");
    private static final Pattern VALUE = Pattern.compile("([^/]+?) */ *([!-~]{16,128})");

    private final Path file;
    private volatile Map<String, AccessKey> keys;
    private String problem;

    /**
     * @throws ConfigurationException with one line where the file can't be used.
     */
    public AccessKeys(final Path file) {
        this.file = file;
        keys = read();
    }

    /** The same; a file that is missing is made, without keys and for its owner alone. */
    public static AccessKeys loadOrMake(final Path file) throws IOException {
        if (!Files.exists(file)) {
            Files.createFile(
                    file,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
            Files.writeString(file, "# Access keys of Berth's front ends: ID = TENANT/SECRET\n");
        }
        return new AccessKeys(file);
    }

    /** Makes a key and adds it to the file, which a running front end sees whole or not at all. */
    public synchronized AccessKey add(final String tenant) throws IOException {
        if (NameText.tenantFault(tenant) != null || tenant.contains("\"")) {
            throw bad(
                    "a tenant's name there has no '/', no quotes, nothing invisible and no blanks around it");
        }
        final AccessKey key = AccessKey.random(tenant);
        final String value = tenant.replace("\\", "\\\\") + '/' + key.secret();
        final List<String> lines = new ArrayList<>(TextFile.lines(file, 1 << 20));
        lines.add(key.id() + " = " + (ID.matcher(tenant).matches() ? value : '"' + value + '"'));
        final Path target = file.toRealPath();
        final Path draft =
                Files.copy(
                        target,
                        target.resolveSibling(key.id() + ".new"),
                        StandardCopyOption.COPY_ATTRIBUTES);
        try {
            Files.move(Files.write(draft, lines), target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
        keys = read();
        return key;
    }

    public Path file() {
        return file;
    }

    /** Null where there is none. */
    public AccessKey find(final String id) {
        return keys.get(id);
    }

    /** In the order of the file. */
    public List<AccessKey> all() {
        return List.copyOf(keys.values());
    }

    /** Reads the file again. While it can't be used, the keys of before stay. */
    public synchronized void refresh(final Consumer<String> log) {
        try {
            final Map<String, AccessKey> before = keys;
            keys = read();
            if (problem != null || !keys.equals(before)) {
                log.accept("access keys in " + file + ": " + keys.size());
            }
            problem = null;
        } catch (final ConfigurationException ex) {
            if (!ex.getMessage().equals(problem)) {
                problem = ex.getMessage();
                log.accept(problem + "; the keys of before stay");
            }
        }
    }

    private Map<String, AccessKey> read() {
        final Map<String, AccessKey> read = new LinkedHashMap<>();
        entries()
                .forEach(
                        (id, text) -> {
                            final Matcher value = VALUE.matcher(text);
                            if (!ID.matcher(id).matches()
                                    || !value.matches()
                                    || !NameText.isPossible(value.group(1))) {
                                // Any part of a wrong line may be a secret.
                                throw bad(
                                        "key "
                                                + (read.size() + 1)
                                                + " is not 'ID = TENANT/SECRET' with a secret of 16 to 128 characters");
                            }
                            read.put(id, new AccessKey(id, value.group(1), value.group(2)));
                        });
        return read;
    }

    private Map<String, String> entries() {
        try {
            return SettingsFile.read(
                    file,
                    twice -> {
                        throw bad("an ID must stand once (" + twice + ")");
                    });
        } catch (final NoSuchFileException ex) {
            throw bad("there is no such file; 'berth front-end init' makes it");
        } catch (final CharacterCodingException ex) {
            throw bad("it is no text in UTF-8");
        } catch (final IOException ex) {
            throw bad("it can't be read (" + ex.getMessage() + ")");
        }
    }

    private ConfigurationException bad(final String what) {
        return new ConfigurationException("access keys in " + file + ": " + what);
    }
}
