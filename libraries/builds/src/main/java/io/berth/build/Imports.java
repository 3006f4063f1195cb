package io.berth.build;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Judges from a project's import statements how much it needs the packages that are missing. */
enum Imports {
    NODE(
            ".*\\.[cm]?js",
            "(?m)^([ \\t]*+)[^\\n]{0,200}?\\b(?:require\\s*\\(|from|import\\s*\\(?)\\s*['\"]((?:@[\\w.-]+/)?\\w[\\w.-]*)",
            "aws-sdk|@aws-sdk/.*",
            String::equals),
    /** A distribution's name usually contains that of its module, as PyYAML does. */
    PYTHON(
            ".*\\.py",
            "(?m)^([ \\t]*+)(?:from|import)[ \\t]+(\\w{3,})",
            "boto3|botocore|s3transfer|jmespath|urllib3|python_dateutil|six",
            (distribution, module) ->
                    distribution.matches("(?i)(py|python_)?" + module + "(_binary|_python|_py)?"));

    private final Pattern files;
    private final Pattern statement;
    private final Pattern inLambda;
    private final BiPredicate<String, String> provides;

    Imports(
            final String files,
            final String statement,
            final String inLambda,
            final BiPredicate<String, String> provides) {
        this.files = Pattern.compile(files);
        this.statement = Pattern.compile(statement);
        this.inLambda = Pattern.compile(inLambda);
        this.provides = provides;
    }

    /** An indented import may run only during a call, so a start would not show its failure. */
    Fallback without(
            final Collection<String> missing,
            final Path directory,
            final BuildRequest request,
            final SourceIndex index)
            throws IOException {
        if (request.hasUnknownLayers()) {
            return Fallback.ALWAYS;
        }
        final List<String> lacking = missing.stream().filter(name -> !isInLambda(name)).toList();
        Fallback fallback = Fallback.ALWAYS;
        for (final Map.Entry<String, Boolean> module : in(directory, request, index).entrySet()) {
            if (lacking.stream().anyMatch(name -> provides.test(name, module.getKey()))) {
                if (module.getValue()) {
                    return Fallback.NEVER;
                }
                fallback = Fallback.IF_IT_STARTS;
            }
        }
        return fallback;
    }

    /** Returns the modules that the code imports, each with whether an import is indented. */
    Map<String, Boolean> in(
            final Path directory, final BuildRequest request, final SourceIndex index)
            throws IOException {
        return index.remembered(
                () -> in(index.selected(request, directory)),
                "imports",
                this,
                directory,
                request.patterns());
    }

    Map<String, Boolean> in(final Map<String, Path> sources) throws IOException {
        final Map<String, Boolean> modules = new HashMap<>();
        for (final Map.Entry<String, Path> source : sources.entrySet()) {
            if (files.matcher(source.getKey()).matches()
                    && !source.getKey().matches("(?s)(.*[/._])?(tests?|spec|conftest)[/._].*")) {
                final Matcher found = statement.matcher(SourceIndex.text(source.getValue()));
                while (found.find()) {
                    modules.merge(found.group(2), !found.group(1).isEmpty(), Boolean::logicalOr);
                }
            }
        }
        return modules;
    }

    boolean isInLambda(final String name) {
        return inLambda.matcher(name).matches();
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
