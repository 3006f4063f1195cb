package io.berth.ops.apps;

import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The accepted differences from the real builders. Each has a row in {@code differences.md}. */
enum BuildDifference {
    /** The function's answer shows that the same sources and versions went in. */
    COMPILED_TEXT(
            entry ->
                    entry.isFrom(".*(esbuild|typescript)")
                            && entry.isChanged("task/(?!node_modules/).*\\.m?js(\\.map)?")),
    NODE_RECORDS(
            entry ->
                    entry.isOmitted(
                            ".*/node_modules/\\.(package-lock\\.json|yarn-integrity|modules\\.yaml|pnpm/lock\\.yaml|pnpm-workspace-state.*)")),
    PYTHON_RECORDS(
            entry ->
                    entry.name()
                                    .matches(
                                            ".*\\.dist-info/(INSTALLER|RECORD|REQUESTED|direct_url\\.json|uv_\\w+\\.json)")
                            || entry.isOmitted(
                                    "(task|opt/python)/\\.(lock|completed_requirements)")),
    BYTECODE(entry -> entry.isOmitted(".*/__pycache__/.*\\.pyc")),
    PYTHON_COMMANDS(entry -> entry.isAdded("task/bin/cli") || entry.isChanged("task/bin/cli")),

    REGISTRY_LOGINS(entry -> entry.isFrom("serverless.*") && entry.isOmitted("task/\\.npmrc")),
    VIRTUAL_ENVIRONMENT(entry -> entry.isOmitted("task/\\.venv/.*")),
    TOOL_FILES(
            entry ->
                    entry.isFrom("nodejs_npm|python_pip|python_uv")
                            && entry.isAdded(
                                    "task/((data/)?\\.(git|npm)ignore|yarn\\.lock|pnpm-lock\\.yaml)")),
    UNLISTED_FILES(
            entry ->
                    entry.has("ignore", "gitignore") && entry.isAdded("task/coverage/.*")
                            || entry.has("ignore", "files") && entry.isAdded("task/test/.*")),
    IGNORED_README(
            entry -> entry.has("ignore", "npmignore") && entry.isOmitted("task/README\\.md")),
    WRITTEN_LOCK(
            entry ->
                    entry.has("lock", "outdated") && entry.isChanged("task/package-lock\\.json")
                            || entry.has("lock", "none")
                                    && entry.isOmitted("task/(uv|poetry)\\.lock")),
    PLUGINS_LIST(
            entry ->
                    entry.isFrom("serverless-python-requirements")
                            && entry.name().matches("(task|opt/python)/requirements\\.txt")),
    DEVELOPMENT_PACKAGES(
            entry ->
                    entry.has("dev", "yes")
                            && (entry.isFrom("python_uv") || entry.has("lock", "ci"))
                            && entry.isOmitted("task/(node_modules/)?(checker|colours)[-/].*")),
    /** Locks have the versions x.0.0, and the newest are x.1.0. */
    IGNORED_LOCK(
            entry ->
                    (entry.isFrom("nodejs_npm") && entry.has("manager", "pnpm|yarn")
                                    || entry.isFrom("nodejs_npm_esbuild")
                                            && entry.has("packages", "workspace"))
                            && entry.isVersion()
                            && isOlder(entry.ours(), entry.theirs())),
    NO_LOCK(
            entry ->
                    entry.isFrom("serverless")
                            && entry.has("lock", "none")
                            && entry.has("installed", "current")
                            && entry.isVersion()
                            && isOlder(entry.theirs(), entry.ours())),
    FIRST_INDEX(
            entry ->
                    entry.has("packages", "both-indexes")
                            && entry.has("installer", "uv")
                            && entry.name().matches("(task|opt/python)/audit[-/].*")
                            && entry.ours().containsValue("NAME = \"audit 1.1 private\"\n")),
    COPIED_PACKAGE(
            entry ->
                    entry.isFrom("python_pip")
                            && entry.has("installed", "copied")
                            && entry.isOmitted("task/rates/table\\.csv")),
    UNAPPLIED_SETTINGS(
            entry ->
                    entry.has("setting", "slim") && entry.isAdded(".*\\.dist-info/.*")
                            || entry.has("setting", "noDeploy")
                                    && entry.isAdded("task/rates[-/].*")),
    /** The function's answer shows that it still finds the same versions. */
    EXTERNAL_PACKAGES(
            entry ->
                    entry.isFrom("serverless-esbuild")
                            && entry.has("options", "external")
                            && (entry.isAdded("task/node_modules/(ledger|rates)/.*")
                                    || entry.isOmitted(
                                            "task/node_modules/ledger/node_modules/.*"))),
    FILES_BESIDE_TYPESCRIPT(
            entry ->
                    entry.isFrom("serverless-plugin-typescript")
                            && entry.isAdded(
                                    "task/(README\\.md|(data|test)/.*|(tsconfig|package-lock)\\.json|yarn\\.lock)"));

    /** The key of what a Node function returns, among the names of its files. */
    static final String ANSWER = "answer";

    private final Predicate<Entry> rule;

    /** A file of a function, or its answer, that is not the same in both results. */
    record Entry(
            SampleProject project,
            String name,
            Map<String, String> theirs,
            Map<String, String> ours,
            String output) {
        boolean isFrom(final String peers) {
            return project.peer().matches(peers);
        }

        boolean has(final String trait, final String values) {
            return project.has(trait, values);
        }

        boolean isVersion() {
            return isChanged(ANSWER + "|task/node_modules/.*/(index\\.js|package\\.json)");
        }

        boolean isOmitted(final String names) {
            return name.matches(names) && !ours.containsKey(name);
        }

        boolean isAdded(final String names) {
            return name.matches(names) && !theirs.containsKey(name);
        }

        boolean isChanged(final String names) {
            return name.matches(names) && ours.containsKey(name) && theirs.containsKey(name);
        }

        @Override
        public String toString() {
            return "%s: expected <%s> but was <%s>"
                    .formatted(name, theirs.get(name), ours.get(name))
                    .replace("\n", "\\n");
        }
    }

    BuildDifference(final Predicate<Entry> rule) {
        this.rule = rule;
    }

    private static boolean isOlder(
            final Map<String, String> result, final Map<String, String> newer) {
        return newer.get(ANSWER).replace(".1.0", ".0.0").equals(result.get(ANSWER));
    }

    static Optional<BuildDifference> of(final Entry entry) {
        return Stream.of(values()).filter(known -> known.rule.test(entry)).findFirst();
    }
}
