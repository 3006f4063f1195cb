package io.berth.ops.apps;

import io.berth.build.BuildRequest;
import io.berth.templates.CodeSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Applies the patterns of a Serverless file to code that is built. */
final class RuleSelection implements BuildRequest.Selection {
    private static final String PACKAGES = "node_modules/";

    private final CodeSpec.Rules rules;
    private FileSelection filter;

    private RuleSelection(final CodeSpec.Rules rules) {
        this.rules = rules;
    }

    /** Returns null if the code has no patterns. */
    static RuleSelection of(final CodeSpec.Local code) {
        return code.rules() == null ? null : new RuleSelection(code.rules());
    }

    @Override
    public Map<String, Path> filesIn(final Path directory) throws IOException {
        return select(directory, rules.excludes(), rules.npmRoot());
    }

    @Override
    public Map<String, Path> namedIn(final Path directory) throws IOException {
        return rules.patterns().stream().allMatch(pattern -> pattern.startsWith("!"))
                ? Map.of()
                : select(directory, List.of("**"), null);
    }

    @Override
    public Map<String, Path> namedInPackagesOf(final Path directory) throws IOException {
        final List<String> patterns =
                rules.patterns().stream()
                        .filter(one -> one.startsWith("!") || one.startsWith(PACKAGES))
                        .toList();
        return patterns.stream().allMatch(pattern -> pattern.startsWith("!"))
                ? Map.of()
                : FileSelection.filesOf(
                        directory, new CodeSpec.Rules(List.of("**"), patterns, null));
    }

    private Map<String, Path> select(
            final Path directory, final List<String> excludes, final Path npmRoot)
            throws IOException {
        final List<String> patterns =
                Stream.concat(rules.patterns().stream(), Stream.of('!' + PACKAGES + "**")).toList();
        return FileSelection.filesOf(directory, new CodeSpec.Rules(excludes, patterns, npmRoot));
    }

    @Override
    public boolean keeps(final String name) {
        if (filter == null) {
            filter = new FileSelection(rules);
        }
        return filter.keeps(name);
    }

    @Override
    public List<String> written() {
        return rules.patterns();
    }

    @Override
    public String toString() {
        return List.of(rules.excludes(), rules.patterns()).toString();
    }
}
