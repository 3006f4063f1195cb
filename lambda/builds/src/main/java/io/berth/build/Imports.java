package io.berth.build;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the packages that JavaScript imports, and describes those that are not installed. */
final class Imports {
    private static final Pattern STATEMENT =
            Pattern.compile(
                    "\\b(?:require\\s*\\(|from|import\\s*\\(?)\\s*['\"]((?:@[\\w.-]+/)?\\w[\\w.-]*)");

    private Imports() {}

    /** Returns the packages that the selected files of a directory import. */
    static Set<String> in(final Path directory, final BuildRequest request, final SourceIndex index)
            throws IOException {
        return index.remembered(
                () -> in(index.selected(request, directory)),
                "imports",
                directory,
                request.patterns());
    }

    static Set<String> in(final Map<String, Path> sources) throws IOException {
        final Set<String> names = new HashSet<>();
        for (final Map.Entry<String, Path> source : sources.entrySet()) {
            if (source.getKey().matches(".*\\.[cm]?js")
                    && !source.getKey().matches("(?s)(.*[/._])?(tests?|spec)[/._].*")) {
                STATEMENT
                        .matcher(SourceIndex.text(source.getValue()))
                        .results()
                        .forEach(found -> names.add(found.group(1)));
            }
        }
        return names;
    }

    static boolean isInLambda(final String name) {
        return name.matches("aws-sdk|@aws-sdk(/.*)?");
    }

    /** Returns the sentence about packages that are present by their names. */
    static String doubt(final Path list) {
        return "Berth cannot tell whether the installed packages have the versions of " + list;
    }

    /** Returns the sentence about packages that a file lists in vain. */
    static String lack(final Path list, final Collection<String> missing) {
        return "%s lists packages that are not installed (%s%s)"
                .formatted(
                        list,
                        String.join(", ", missing.stream().limit(3).toList()),
                        missing.size() > 3 ? ", …" : "");
    }
}
