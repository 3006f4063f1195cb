package io.berth.ops.apps;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Chooses what a developer does to a {@link SampleProject} between two deployments. */
final class ProjectEdits {
    static final String INSTALLED = "(.*/)?(node_modules|\\.venv)/.*";

    private static final String SOURCE = ".*\\.(js|ts|py)";
    private static final String OF_SIBLING = "(.*/)?shared/.*";
    private static final String MANIFEST =
            "(.*/)?(package\\.json|pyproject\\.toml|Pipfile|.*\\.txt)";

    /** The first letter of a text that a source exports. */
    private static final Pattern LETTER = Pattern.compile("(?<=(=|default) \\(?\")[a-z]");

    /** Requirements in the forms of the various manifests, and what each may become. */
    private static final List<Map.Entry<String, String>> VERSIONS =
            List.of(
                    Map.entry("\"\\^1\\.0\\.0\"", "\"^1.1.0\""),
                    Map.entry("\"\\^1\\.[01]\\.0\"", "\"1.0.0\""),
                    Map.entry("rates<2", "rates>2"),
                    Map.entry("(?m)==(\\d)\\.0$", "==$1.1"),
                    Map.entry(
                            "(?m)(?<=^|\\[\")(units|native|cli|plain|portable)(?=$|\")", "$1==1.0"),
                    Map.entry("version = \"(\\*|<2)\"", "version = \"==1.1\""));

    private final SampleProject project;
    private final Random random;

    /**
     * @param files all files of the project after the edit.
     * @param keepsTimes whether changed files keep their times, as after {@code cp -p}.
     */
    record Edit(String title, Map<String, String> files, boolean keepsTimes) {}

    ProjectEdits(final SampleProject project, final Random random) {
        this.project = project;
        this.random = random;
    }

    /** Draws a kind first, since there are far more sources than locks. */
    Edit next(final Map<String, String> files) {
        final List<String> sources = namesIn(files, SOURCE);
        final List<String> siblings =
                sources.stream().filter(one -> one.matches(OF_SIBLING)).toList();
        final List<String> others =
                sources.stream().filter(one -> !one.matches("(.*/)?(app|jobs)\\.\\w+")).toList();
        final List<List<Edit>> kinds =
                List.of(
                        sources.stream().map(name -> change(files, name)).toList(),
                        siblings.stream().map(name -> change(files, name)).toList(),
                        sources.stream().map(name -> addBeside(files, name)).toList(),
                        others.stream().map(name -> delete(files, name)).toList(),
                        others.stream().map(name -> rename(files, name)).toList(),
                        sources.stream().map(name -> changeUnnoticed(files, name)).toList(),
                        versionChanges(files),
                        lockSwaps(files),
                        ignoreChanges(files));
        return pick(
                pick(
                        kinds.stream()
                                .map(
                                        kind ->
                                                kind.stream()
                                                        .filter(one -> !one.files().equals(files))
                                                        .toList())
                                .filter(kind -> !kind.isEmpty())
                                .toList()));
    }

    private <T> T pick(final List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<String> namesIn(final Map<String, String> files, final String names) {
        return files.keySet().stream()
                .filter(name -> name.matches(names) && !name.matches(INSTALLED))
                .sorted()
                .toList();
    }

    /** The statement has an effect, so that no bundler drops it. */
    private Edit change(final Map<String, String> files, final String name) {
        final String statement = (name.endsWith(".py") ? "print" : "console.log") + "(%d)\n";
        return new Edit(
                "change " + name,
                with(files, name, files.get(name) + statement.formatted(random.nextInt(1000))),
                false);
    }

    private Edit changeUnnoticed(final Map<String, String> files, final String name) {
        final String letter = Character.toString('a' + random.nextInt(26));
        return new Edit(
                "change " + name + " but not its size or time",
                with(files, name, LETTER.matcher(files.get(name)).replaceFirst(letter)),
                true);
    }

    private Edit addBeside(final Map<String, String> files, final String name) {
        final String added = otherName(name);
        return new Edit("add " + added, with(files, added, "\"added\"\n"), false);
    }

    private static Edit delete(final Map<String, String> files, final String name) {
        return new Edit("delete " + name, with(files, name, null), false);
    }

    private Edit rename(final Map<String, String> files, final String name) {
        final String target = otherName(name);
        return new Edit(
                "rename " + name + " to " + target,
                with(with(files, name, null), target, files.get(name)),
                false);
    }

    private String otherName(final String name) {
        return name.replaceFirst("[^/]*(?=\\.\\w+$)", "file" + random.nextInt(1000));
    }

    private List<Edit> versionChanges(final Map<String, String> files) {
        final List<Edit> edits = new ArrayList<>();
        for (final String name : namesIn(files, MANIFEST)) {
            for (final Map.Entry<String, String> version : VERSIONS) {
                final String text =
                        files.get(name).replaceFirst(version.getKey(), version.getValue());
                edits.add(
                        new Edit(
                                "require " + version.getValue() + " in " + name,
                                with(files, name, text),
                                random.nextBoolean()));
            }
        }
        return edits;
    }

    private List<Edit> lockSwaps(final Map<String, String> files) {
        final List<Edit> edits = new ArrayList<>();
        for (final String name : namesIn(project.otherLocks(), ".*")) {
            for (final Map<String, String> locks : List.of(project.otherLocks(), project.files())) {
                edits.add(
                        new Edit(
                                "swap " + name,
                                with(files, name, locks.get(name)),
                                random.nextBoolean()));
            }
        }
        return edits;
    }

    private List<Edit> ignoreChanges(final Map<String, String> files) {
        final List<Edit> edits = new ArrayList<>();
        for (final String manifest : namesIn(files, "(.*/)?package\\.json")) {
            final String name =
                    manifest.replace("package.json", pick(List.of(".npmignore", ".gitignore")));
            final String line = pick(List.of("data", "test", "*.md", ".env", "!.env", "file*"));
            edits.add(
                    new Edit(
                            "add " + line + " to " + name,
                            with(files, name, files.getOrDefault(name, "") + line + '\n'),
                            false));
        }
        for (final String name : namesIn(files, "(.*/)?\\.(npm|git)ignore")) {
            edits.add(delete(files, name));
        }
        final String template = files.get(project.template());
        edits.add(
                new Edit(
                        "change the patterns in " + project.template(),
                        with(
                                files,
                                project.template(),
                                template.replaceFirst(
                                        "\"!?(data|test)/\\*\\*\"", "\"!README.md\"")),
                        false));
        return edits;
    }

    /** A text of null removes the file. */
    private static Map<String, String> with(
            final Map<String, String> files, final String name, final String text) {
        final Map<String, String> changed = new TreeMap<>(files);
        changed.compute(name, (same, before) -> text);
        return Collections.unmodifiableMap(changed);
    }
}
