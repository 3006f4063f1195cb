package io.berth.build;

import io.berth.code.Utf8Paths;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the {@code .env} files and keys that are deployed although an ignore file lists them. SAM
 * or the Serverless Framework would deploy them too, and a function may need them, so they stay.
 */
public final class IgnoredSecrets {
    private static final int SHOWN = 3;

    private final Map<Path, List<IgnoreRule>> rules = new HashMap<>();
    private final Path root;

    private IgnoredSecrets(final Path root) {
        this.root = root;
    }

    /** {@code names} are those in the zip that was made of the directory {@code root}. */
    public static Optional<String> warningOf(final Path root, final List<String> names)
            throws IOException {
        final IgnoredSecrets search = new IgnoredSecrets(root.toAbsolutePath().normalize());
        final List<String> found = new ArrayList<>();
        for (final String name : names) {
            if (search.isSecret(name) && search.isListed(search.fileOf(name))) {
                found.add(name);
            }
        }
        if (found.isEmpty()) {
            return Optional.empty();
        }
        final String shown = String.join(", ", found.subList(0, Math.min(SHOWN, found.size())));
        return Optional.of(
                "an ignore file lists %s%s, but such files are deployed: move secrets out of %s"
                        .formatted(shown, found.size() > SHOWN ? " and others" : "", root));
    }

    private Path fileOf(final String name) {
        return root.resolve(Utf8Paths.of(name));
    }

    private boolean isSecret(final String name) throws IOException {
        if (('/' + name).contains('/' + NodeProject.MODULES + '/')) {
            return false;
        }
        if (name.endsWith(".pem") || name.endsWith(".key")) {
            return SourceIndex.text(fileOf(name)).contains("PRIVATE KEY");
        }
        return (name.endsWith(".envrc") || NpmIgnore.ENV_FILE.matcher(name).matches())
                && Files.isRegularFile(fileOf(name));
    }

    /** A rule that ignores the whole code directory, such as a build's output, does not count. */
    private boolean isListed(final Path file) throws IOException {
        for (final Path directory : SourceIndex.upwards(file.getParent())) {
            final List<IgnoreRule> own = rulesIn(directory);
            for (int i = own.size() - 1; i >= 0; i--) {
                final IgnoreRule rule = own.get(i);
                if (rule.matches(nameOf(file, directory))) {
                    return rule.excludes()
                            && !(root.startsWith(directory)
                                    && rule.matches(nameOf(root.resolve("any"), directory)));
                }
            }
        }
        return false;
    }

    private static String nameOf(final Path file, final Path directory) {
        return directory.relativize(file).toString().replace(File.separatorChar, '/');
    }

    private List<IgnoreRule> rulesIn(final Path directory) throws IOException {
        if (!rules.containsKey(directory)) {
            final List<IgnoreRule> own = new ArrayList<>();
            for (final String name : List.of(".gitignore", ".npmignore")) {
                if (Files.isReadable(directory.resolve(name))) {
                    own.addAll(IgnoreRule.in(directory.resolve(name)));
                }
            }
            rules.put(directory, own);
        }
        return rules.get(directory);
    }
}
