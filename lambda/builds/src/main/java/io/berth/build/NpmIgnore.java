package io.berth.build;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.BadCode;
import io.berth.errors.Errors;
import io.berth.packaging.Utf8Paths;
import io.berth.templates.BuildSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The files of a Node project that are not deployed, because {@code npm pack} omits them and {@code
 * sam build} runs it. Not thread safe.
 *
 * <p>{@code .gitignore} and the manifest's {@code files} exclude only {@code .env} files here. They
 * usually exclude generated code too, which a project that needs no build relies on.
 */
public final class NpmIgnore {
    private static final Pattern CREDENTIALS =
            Pattern.compile("(?s)(.*/)?\\.(npmrc|yarnrc|yarnrc\\.yml)");
    private static final Pattern ENV_FILE =
            Pattern.compile("(?s)(.*/)?(\\.env\\.[^/]*|[^/]*\\.env)");

    /** How much is left out. Each includes those before it. */
    private enum Scope {
        NOTHING,
        CREDENTIALS,
        ENV_FILES,
        IGNORED_FILES
    }

    private record Rule(IgnoreRule rule, boolean isOnlyForEnvFiles) {}

    private final Path root;
    private final Scope scope;

    /** By the prefix of the directory that declares them. */
    private final Map<String, List<Rule>> rules = new HashMap<>();

    private NpmIgnore(final Path root, final Scope scope) {
        this.root = root;
        this.scope = scope;
    }

    /** Returns the rules for the code of a request, which may be null or not for Node. */
    public static NpmIgnore of(final BuildRequest request) {
        return request != null && request.runtime().startsWith("node")
                ? of(request, request.path())
                : new NpmIgnore(null, Scope.NOTHING);
    }

    /** {@code root} is the directory of the Node project, from which names start. */
    static NpmIgnore of(final BuildRequest request, final Path root) {
        // The Serverless Framework packs all that its patterns select, unless a bundler runs.
        final boolean isCompiled = request.settings().method().equals(BuildSettings.ESBUILD);
        if (request.selection() != null && !isCompiled
                || request.settings() == BuildSettings.NONE) {
            return new NpmIgnore(root, Scope.NOTHING);
        }
        if (request.selection() != null
                || request.settings().logicalId().isEmpty()
                || request.isLayer() && request.settings().method().isEmpty()
                || !Files.exists(root.resolve(NodeProject.MANIFEST))) {
            return new NpmIgnore(root, Scope.CREDENTIALS);
        }
        // Rules that exclude the handler are for publishing a package, and not for this function.
        final NpmIgnore all = new NpmIgnore(root, Scope.IGNORED_FILES);
        final List<String> handlers = request.handlerFiles();
        final boolean losesHandler =
                handlers.stream().anyMatch(all::excludes)
                        || !handlers.isEmpty() && handlers.stream().allMatch(all::isIgnored);
        return losesHandler ? new NpmIgnore(root, Scope.ENV_FILES) : all;
    }

    /** Returns the rules for an installed package. Only a linked one has not been packed yet. */
    NpmIgnore ofPackage(final Path installed, final boolean isLinked) {
        final Scope most = isLinked ? Scope.IGNORED_FILES : Scope.CREDENTIALS;
        return new NpmIgnore(installed, scope.compareTo(most) < 0 ? scope : most);
    }

    /**
     * Returns whether a name in the zip is left out. A directory's name ends with a slash. What a
     * build generates always stays, as SAM installs after it has packed.
     */
    public boolean excludes(final String name) {
        if (scope == Scope.NOTHING) {
            return false;
        }
        return CREDENTIALS.matcher(name).matches()
                || scope != Scope.CREDENTIALS
                        && isIgnored(name)
                        && Files.exists(root.resolve(Utf8Paths.of(name)));
    }

    private boolean isIgnored(final String name) {
        if (name.equals(NodeProject.MANIFEST)
                || ('/' + name).contains('/' + NodeProject.MODULES + '/')) {
            return false;
        }
        final boolean isEnvFile = ENV_FILE.matcher(name).matches();
        if (!isEnvFile && scope != Scope.IGNORED_FILES) {
            return false;
        }
        boolean isIgnored = false;
        int start = 0;
        do {
            final String relative = name.substring(start);
            for (final Rule one : rules.computeIfAbsent(name.substring(0, start), this::read)) {
                if ((isEnvFile || !one.isOnlyForEnvFiles) && one.rule.matches(relative)) {
                    isIgnored = one.rule.excludes();
                }
            }
            start = name.indexOf('/', start) + 1;
        } while (start > 0 && start < name.length());
        return isIgnored;
    }

    private List<Rule> read(final String prefix) {
        final Path directory = prefix.isEmpty() ? root : root.resolve(Utf8Paths.of(prefix));
        final boolean hasOwn = Files.exists(directory.resolve(".npmignore"));
        final List<Rule> found = new ArrayList<>();
        try {
            IgnoreRule.in(directory.resolve(hasOwn ? ".npmignore" : ".gitignore"))
                    .forEach(rule -> found.add(new Rule(rule, !hasOwn)));
            final JsonNode files = SourceIndex.readManifest(root).path("files");
            if (prefix.isEmpty() && files.isArray()) {
                IgnoreRule.of("**", true).forEach(rule -> found.add(new Rule(rule, true)));
                files.valueStream()
                        .flatMap(
                                one ->
                                        IgnoreRule.of(
                                                one.asText().replaceFirst("^\\./", "/"), false))
                        .forEach(rule -> found.add(new Rule(rule, false)));
            }
        } catch (final IOException unreadable) {
            throw new BadCode(
                    "cannot read the ignore files in %s (%s): make them readable"
                            .formatted(directory, Errors.reason(unreadable)));
        }
        return found;
    }

    /** Returns a text that is equal for equal rules in one directory. */
    @Override
    public String toString() {
        return scope.name();
    }
}
