package io.berth.isolation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The script that a sandbox's first shell reads from standard input. This keeps the function's
 * environment out of command lines, files and programs outside the sandbox. The shell keeps running
 * to reap orphans.
 */
final class EntryScript {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    /** Sets the process limit, whose option is -u in bash and -p in dash. */
    private static final String TASKS =
            "ulimit -u %1$s || ulimit -p %1$s".formatted(Limits.MAX_TASKS);

    private static final String SCRIPT =
            """
            exec 2>/dev/null
            ulimit -c 0
            ulimit -n 1024
            %s
            (
            echo 1000 >/proc/self/oom_score_adj
            exec </dev/null 2>&1
            cd %s || exit 126
            unset OLDPWD
            export %s
            exec %s
            ); exit
            """;

    private EntryScript() {}

    /**
     * @param limitTasks whether to set the per-user process limit, which needs a dedicated user.
     */
    static String of(
            final List<String> command,
            final Map<String, String> environment,
            final String directory,
            final boolean limitTasks)
            throws IOException {
        final List<String> variables = new ArrayList<>();
        for (final Map.Entry<String, String> variable : environment.entrySet()) {
            if (!NAME.matcher(variable.getKey()).matches()) {
                throw new IOException(
                        "the environment variable '"
                                + variable.getKey()
                                + "' needs a name of letters, digits and _ that begins with no digit");
            }
            variables.add(variable.getKey() + "=" + variable.getValue());
        }
        final String script =
                SCRIPT.formatted(
                        limitTasks ? TASKS : "",
                        Programs.quote(directory),
                        Programs.line(variables),
                        Programs.line(command));
        if (script.indexOf(0) >= 0) {
            throw new IOException("command and environment can't hold the character NUL");
        }
        return script;
    }
}
