package io.berth.templates.serverless;

import io.berth.code.EnvLines;
import io.berth.templates.Position;
import io.berth.templates.TemplateException;
import io.berth.templates.document.Documents;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds the variables of a {@code .env} file to an environment, which keeps its own values. */
final class DotEnv {
    private static final int MAX_NESTING = 20;
    private static final int MAX_CHARACTERS = 4 << 20;
    private static final Pattern REFERENCE =
            Pattern.compile("\\\\\\$|\\$(\\w++)|\\$\\{(\\w++)(?::-([^}$]*+))?}");

    private final Path file;
    private final Map<String, String> written;
    private final Map<String, String> environment;
    private int characters;

    private DotEnv(final Path file, final Map<String, String> environment) {
        this.file = file;
        this.environment = environment;
        written =
                EnvLines.parse(
                        Documents.text(file).lines().toList(),
                        (line, cause) -> new TemplateException(new Position(file, line), cause));
    }

    static void load(final Path file, final Map<String, String> environment) {
        final DotEnv dotEnv = new DotEnv(file, environment);
        dotEnv.written.keySet().forEach(name -> dotEnv.valueOf(name, 0));
    }

    private String valueOf(final String name, final int nesting) {
        if (!environment.containsKey(name) && written.containsKey(name)) {
            if (nesting > MAX_NESTING) {
                throw error(
                        "%s depends on itself, or on a chain of more than %s variables"
                                .formatted(name, MAX_NESTING));
            }
            environment.put(
                    name,
                    REFERENCE
                            .matcher(written.get(name))
                            .replaceAll(
                                    one -> Matcher.quoteReplacement(valueOf(one, nesting + 1))));
        }
        return environment.getOrDefault(name, "");
    }

    private String valueOf(final MatchResult reference, final int nesting) {
        final String name = reference.group(reference.group(1) == null ? 2 : 1);
        final String value = name == null ? "$" : valueOf(name, nesting);
        characters += value.length();
        if (characters > MAX_CHARACTERS) {
            throw error("the variables expand to more than " + MAX_CHARACTERS + " characters");
        }
        return value.isEmpty() && reference.group(3) != null ? reference.group(3) : value;
    }

    private TemplateException error(final String cause) {
        return new TemplateException(new Position(file, 0), cause);
    }
}
