package io.berth.front.host;

import io.berth.config.ConfigurationException;
import io.berth.config.SettingsFile;
import io.berth.config.TextFile;
import io.berth.routes.HostNames;
import io.berth.wire.NameText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Assigns custom hosts to tenants, from the cluster and from the operator's file with lines such as
 * {@code shop.example.com = shop} or {@code *.shop.example.com = shop}. Thread-safe.
 */
public final class HostAssignments {
    static final String WILDCARD = "*.";

    private static final int MAX_BYTES = 1 << 20;

    private final Path file;
    private Map<String, String> ofFile;
    private Map<String, String> ofCluster = Map.of();
    private volatile Map<String, String> tenants;
    private volatile String problem;

    /**
     * Loads the file, unless it is null. Throws {@link ConfigurationException} if it is unreadable
     * or invalid.
     */
    public HostAssignments(final Path file) {
        this.file = file;
        ofFile = read();
        tenants = ofFile;
    }

    /** Sets the cluster's assignments, which override the file's lines for the same hosts. */
    public synchronized void fromCluster(final Map<String, String> hosts) {
        ofCluster = hosts;
        merge();
    }

    private void merge() {
        final Map<String, String> all = new HashMap<>(ofFile);
        all.putAll(ofCluster);
        tenants = all;
    }

    /** Maps each host or wildcard to its tenant. The map is replaced at each change. */
    Map<String, String> tenants() {
        return tenants;
    }

    /** Returns whether the last {@link #refresh} found a file that it could not use. */
    public boolean isFaulty() {
        return problem != null;
    }

    /** Reloads the file. If it is unusable, the previous assignments stay in use. */
    public synchronized void refresh(final Consumer<String> log) {
        try {
            final Map<String, String> read = read();
            if (!read.equals(ofFile) || problem != null) {
                ofFile = read;
                merge();
                log.accept("custom hosts in " + file + ": " + read.size());
            }
            problem = null;
        } catch (final ConfigurationException ex) {
            if (!ex.getMessage().equals(problem)) {
                problem = ex.getMessage();
                log.accept(problem + "; the previous hosts stay in use");
            }
        }
    }

    private Map<String, String> read() {
        final List<String> lines = file == null ? List.of() : lines();
        final Map<String, String> read = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            // A colon would end the key of a setting.
            final String line = lines.get(i).replaceFirst("(?i)^\\s*https?://", "");
            for (final Map.Entry<String, String> entry :
                    SettingsFile.read(List.of(line), twice -> {}).entrySet()) {
                try {
                    add(read, entry.getKey(), entry.getValue());
                } catch (final IllegalArgumentException ex) {
                    throw bad("line " + (i + 1) + ": " + ex.getMessage());
                }
            }
        }
        return Map.copyOf(read);
    }

    /**
     * Returns a host or wildcard as it is stored. Throws IllegalArgumentException if it is invalid.
     */
    public static String normalized(final String written) {
        return written.startsWith(WILDCARD)
                ? WILDCARD + HostNames.custom(written.substring(WILDCARD.length()))
                : HostNames.custom(written);
    }

    private static void add(
            final Map<String, String> read, final String written, final String tenant) {
        final String host = normalized(written);
        if (!NameText.isPossible(tenant) || tenant.contains("=")) {
            throw new IllegalArgumentException("a line must be HOST = TENANT, without a port");
        }
        final String other = read.put(host, tenant);
        if (other != null && !other.equals(tenant)) {
            throw new IllegalArgumentException(
                    host + " is assigned to two tenants: remove one of its lines");
        }
    }

    private List<String> lines() {
        try {
            return TextFile.lines(file, MAX_BYTES);
        } catch (final NoSuchFileException ex) {
            throw bad("there is no such file; create it with lines of HOST = TENANT");
        } catch (final CharacterCodingException ex) {
            throw bad("it is not text; save it as UTF-8");
        } catch (final IOException ex) {
            throw bad("it can't be read (" + ex.getMessage() + ")");
        }
    }

    private ConfigurationException bad(final String what) {
        return new ConfigurationException("custom hosts in " + file + ": " + what);
    }
}
