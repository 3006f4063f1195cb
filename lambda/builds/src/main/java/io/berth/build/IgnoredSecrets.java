package io.berth.build;

import io.berth.packaging.SourceTree;
import io.berth.packaging.Utf8Paths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * Finds the secrets that would be deployed by accident: logins of registries, and the {@code .env}
 * files, keys and credentials that an ignore file lists. Other ignored files stay, because they are
 * usually generated code. Not thread safe.
 */
public final class IgnoredSecrets {
    private static final int SHOWN = 3;
    private static final String GIT_IGNORE = ".gitignore";
    private static final String NPM_IGNORE = ".npmignore";
    private static final Pattern LOGINS =
            Pattern.compile("\\.(npmrc|yarnrc|yarnrc\\.yml|netrc|pypirc|git-credentials)");
    private static final Pattern KEYS =
            Pattern.compile(
                    "(?is)\\.env[._-].*|.*\\.(env|envrc|pem|p8|p12|pfx|tfvars|tfstate(\\.backup)?)|\\.pgpass|\\.dev\\.vars|id_(rsa|dsa|ecdsa|ed25519)");

    /** Libraries have files and directories with these names too. */
    private static final Pattern AMBIGUOUS =
            Pattern.compile(
                    "(?is)\\.?secrets?|credentials|\\.ssh|\\.aws|.*\\.(key|jks|keystore)"
                            + "|(.*[._-])?(env|secrets?|credentials|service[_-]?account(key)?)([._-].*)?\\.(json|ya?ml|toml|ini|properties)");

    private static final long MAX_KEY_FILE_BYTES = 16 << 10;
    private static final Pattern KEY_TEXT =
            Pattern.compile("-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----|\\bAKIA[A-Z2-7]{16}\\b");

    /** Code that mentions a key may be a library, or the function's own generated code. */
    private static final Pattern CODE =
            Pattern.compile("(?s).*\\.([cm]?[jt]sx?|map|pyc?|rb|go|java|class|md|rst)");

    private final Map<Path, List<IgnoreRule>> rules = new HashMap<>();
    private final SourceIndex index = new SourceIndex(null);
    private final Path root;
    private final List<IgnoreRule> requested;
    private final List<String> requestedNames;

    /**
     * @param root the directory of the code.
     * @param requests patterns and paths by which the project asks for files. One counts only if it
     *     names secrets, as {@code .env*} does and {@code config/**} does not.
     */
    IgnoredSecrets(final Path root, final Collection<String> requests) {
        this.root = root.toAbsolutePath().normalize();
        requestedNames =
                requests.stream()
                        .filter(pattern -> !pattern.startsWith("!"))
                        .flatMap(IgnoreRule::expanded)
                        .map(pattern -> pattern.replaceFirst("/[*/]*$", ""))
                        .map(pattern -> pattern.substring(pattern.lastIndexOf('/') + 1))
                        .toList();
        requested =
                requestedNames.stream()
                        .filter(part -> isSecretName(part.replace("*", "")))
                        .flatMap(part -> IgnoreRule.of(part, false))
                        .toList();
    }

    /** Returns the rules for code in a directory, which a template's patterns may select. */
    public static IgnoredSecrets in(final Path directory, final List<String> patterns)
            throws IOException {
        final List<String> requests = new ArrayList<>(patterns);
        SourceIndex.readManifest(directory)
                .path("files")
                .forEach(one -> requests.add(one.asText()));
        return new IgnoredSecrets(directory, requests);
    }

    /** Removes the secrets from a tree of the directory, and returns the line that names them. */
    public Optional<String> removeFrom(final SourceTree tree) throws IOException {
        // A file that is given as the code has been asked for.
        if (!Files.isDirectory(root)) {
            return Optional.empty();
        }
        final List<String> found = new ArrayList<>();
        for (final Map.Entry<String, Path> one : tree.files().entrySet()) {
            final Path own = root.resolve(Utf8Paths.of(one.getKey()));
            if (includes(Files.exists(own) ? own : one.getValue())) {
                found.add(one.getKey());
            }
        }
        tree.without(Set.copyOf(found)::contains);
        return noteOf(found);
    }

    /** Returns the line about files that a zip lacks. Code has no use for a registry's login. */
    static Optional<String> noteOf(final List<String> names) {
        return noteOf(
                names.stream().filter(name -> !isLogin(Utf8Paths.of(name))).toList(), NPM_IGNORE);
    }

    /** {@code ignoreFile} is where the user can ask for them. */
    static Optional<String> noteOf(final List<String> names, final String ignoreFile) {
        final List<String> shown = names.stream().sorted().toList();
        return shown.stream()
                .findFirst()
                .map(
                        first ->
                                "an ignore file lists %s%s, so Berth leaves such secrets out: if the code reads one, add a line such as '!%s' to the project's %s"
                                        .formatted(
                                                String.join(
                                                        ", ",
                                                        shown.subList(
                                                                0, Math.min(SHOWN, shown.size()))),
                                                shown.size() > SHOWN ? " and others" : "",
                                                first.substring(first.lastIndexOf('/') + 1),
                                                ignoreFile));
    }

    /** Returns the failure for a secret that cannot be removed from what a build has made. */
    static BuildFailure refusal(final Path secret, final String container) {
        return new BuildFailure(
                "%s would contain the secret %s: keep it out of the build, or add a line such as '!%s' to the project's %s to deploy it"
                        .formatted(
                                container,
                                Builder.shown(secret),
                                secret.getFileName(),
                                NPM_IGNORE));
    }

    /** Returns whether a file of any name has a private key, or an access key of AWS. */
    static boolean hasKey(final Path file) throws IOException {
        return !CODE.matcher(file.getFileName().toString()).matches()
                && file.toFile().length() <= MAX_KEY_FILE_BYTES
                && KEY_TEXT.matcher(SourceIndex.text(file)).find();
    }

    static boolean isSecretName(final String name) {
        return Stream.of(LOGINS, KEYS, AMBIGUOUS).anyMatch(names -> names.matcher(name).matches());
    }

    private static boolean isLogin(final Path file) {
        return LOGINS.matcher(file.getFileName().toString()).matches();
    }

    /** Returns whether a file must not be deployed. Its path is absolute. */
    boolean includes(final Path file) throws IOException {
        return isSecret(file)
                && verdictOf(file, NPM_IGNORE).orElse(isLogin(file) || isIgnoredByGit(file));
    }

    /**
     * Like {@link #includes}, but the build of an image may need a registry's committed settings.
     */
    boolean isIgnored(final Path file) throws IOException {
        return isSecret(file) && isIgnoredByGit(file) && verdictOf(file, NPM_IGNORE).orElse(true);
    }

    private boolean isSecret(final Path file) throws IOException {
        final String name = root.relativize(file).toString();
        return !name.contains(NodeProject.MODULES + '/')
                && looksSecret(file)
                && Files.isRegularFile(file)
                && !requestedNames.contains(file.getFileName().toString())
                && requested.stream().noneMatch(rule -> rule.matches(name));
    }

    private boolean looksSecret(final Path file) throws IOException {
        final String name = file.getFileName().toString();
        if (name.matches("(?s).*\\.(pem|key)") && SourceIndex.text(file).contains("PRIVATE KEY")) {
            return true;
        }
        if (isLogin(file) || KEYS.matcher(name).matches()) {
            // Any other such file has only certificates.
            return !name.endsWith(".pem");
        }
        // Installed packages lie deeper within an ignored directory than the project's own files.
        final Path directory = file.getParent();
        if ((AMBIGUOUS.matcher(name).matches()
                        || hasKey(file)
                        || name.endsWith(".zip") && hasOwnSecret(file))
                && (root.startsWith(directory) || !ignoresAllIn(directory.getParent()))) {
            return true;
        }
        for (Path up = directory; !root.startsWith(up); up = up.getParent()) {
            if (AMBIGUOUS.matcher(up.getFileName().toString()).matches()
                    && ignoresAllIn(up)
                    && !ignoresAllIn(up.getParent())) {
                return true;
            }
        }
        return false;
    }

    /** A zip that an earlier deployment has left among the files has the secrets beside it. */
    private boolean hasOwnSecret(final Path zip) throws IOException {
        try (ZipFile entries = new ZipFile(zip.toFile())) {
            for (final ZipEntry entry : Collections.list(entries.entries())) {
                final Path file = root.resolve(entry.getName()).normalize();
                if (file.startsWith(root)
                        && Files.isRegularFile(file)
                        && !file.toString().endsWith(".zip")
                        && includes(file)) {
                    return true;
                }
            }
        } catch (final ZipException | IllegalArgumentException unreadable) {
            // It is deployed like any other file.
        }
        return false;
    }

    private boolean ignoresAllIn(final Path directory) throws IOException {
        return verdictOf(directory.resolve("any"), GIT_IGNORE).orElse(false);
    }

    /** Git also has the user's own lists, such as {@code .git/info/exclude}. */
    private boolean isIgnoredByGit(final Path file) throws IOException {
        return !index.isCommitted(file)
                && verdictOf(file, GIT_IGNORE)
                        .orElseGet(() -> asksGit(file) && !asksGit(root.resolve("any")));
    }

    private boolean asksGit(final Path file) {
        return !SourceIndex.git(root, "check-ignore", "--", file.toString()).isEmpty();
    }

    /**
     * Returns whether the nearest rule for a file excludes it. One that excludes the whole code
     * directory, such as a build's output, does not count.
     */
    private Optional<Boolean> verdictOf(final Path file, final String ignoreFile)
            throws IOException {
        for (final Path directory : SourceIndex.upwards(file.getParent())) {
            final Path list = directory.resolve(ignoreFile);
            if (!rules.containsKey(list)) {
                rules.put(list, Files.isReadable(list) ? IgnoreRule.in(list) : List.of());
            }
            final String anyCode = directory.relativize(root.resolve("any")).toString();
            final Optional<IgnoreRule> last =
                    rules.get(list).stream()
                            .filter(rule -> rule.matches(directory.relativize(file).toString()))
                            .filter(
                                    rule ->
                                            directory.equals(root)
                                                    || !root.startsWith(directory)
                                                    || !rule.matches(anyCode))
                            .reduce((first, second) -> second);
            if (last.isPresent()) {
                return Optional.of(last.get().excludes());
            }
        }
        return Optional.empty();
    }
}
