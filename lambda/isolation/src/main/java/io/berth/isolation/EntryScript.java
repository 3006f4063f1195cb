package io.berth.isolation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The script that a sandbox's first shell reads from standard input. This keeps the function's
 * environment out of command lines, files and programs outside the sandbox. The shell keeps running
 * to reap orphans. The runtime is always its first child.
 */
final class EntryScript {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    /** Lambda withholds these variables from extensions, and all that start with an underscore. */
    private static final Set<String> OF_RUNTIME =
            Set.of(
                    "AWS_EXECUTION_ENV",
                    "AWS_LAMBDA_LOG_GROUP_NAME",
                    "AWS_LAMBDA_LOG_STREAM_NAME",
                    "AWS_XRAY_CONTEXT_MISSING",
                    "AWS_XRAY_DAEMON_ADDRESS",
                    "LAMBDA_RUNTIME_DIR",
                    "LAMBDA_TASK_ROOT");

    /** Sets the process limit, whose option is -u in bash and -p in dash. */
    private static final String TASKS =
            "ulimit -u %1$s || ulimit -p %1$s".formatted(GuestLimits.MAX_TASKS);

    private static final String LIMITS =
            """
            ulimit -c 0
            ulimit -n 1024
            %s
            """;

    private static final String PROGRAM =
            """
            echo 1000 >/proc/self/oom_score_adj
            exec </dev/null 2>&1
            cd %s || exit 126
            unset OLDPWD
            export %s
            exec %s
            """;

    private static final String ALONE =
            """
            exec 2>/dev/null
            %s(
            %s); exit
            """;

    /**
     * The runtime waits for the end of the input. Descriptor 4 is the {@link ExtensionPipe}. The
     * braces make the shell read the whole script first, and the traps undo its ignoring of signals
     * in the background.
     */
    private static final String WITH_EXTENSIONS =
            """
            exec 4>&2 2>/dev/null
            %s{
            (
            read -r _ <&3
            trap - INT QUIT
            exec 3<&- 4>&-
            %s) &
            set -- $!
            %swait $1
            set -- $?
            printf '%s' 0 $1 >&4
            wait
            exit $1
            } 3<&0
            """;

    private static final String EXTENSION =
            """
            {
            (
            trap - INT QUIT
            exec >&4 3<&- 4>&-
            %s)
            printf '%s' %s $? >&4
            } &
            """;

    private static final String HAS_NUL = "command and environment can't hold the character NUL";

    private EntryScript() {}

    /** Refuses an environment that a shell cannot pass on. */
    static void check(final Map<String, String> environment) throws IOException {
        for (final Map.Entry<String, String> variable : environment.entrySet()) {
            if (!NAME.matcher(variable.getKey()).matches()) {
                throw new IOException(
                        "the environment variable '"
                                + variable.getKey()
                                + "' needs a name of letters, digits and _ that begins with no digit");
            }
            if (variable.getValue().indexOf(0) >= 0) {
                throw new IOException(HAS_NUL);
            }
        }
    }

    /**
     * @param limitTasks whether to set the per-user process limit, which needs a dedicated user.
     */
    static String of(
            final GuestSpec spec,
            final Map<String, String> environment,
            final String directory,
            final boolean limitTasks)
            throws IOException {
        check(environment);
        final String limits = LIMITS.formatted(limitTasks ? TASKS : "");
        final String runtime = program(spec.command(), environment, directory);
        final String script =
                spec.extensions().isEmpty()
                        ? ALONE.formatted(limits, runtime)
                        : WITH_EXTENSIONS.formatted(
                                limits,
                                runtime,
                                extensions(spec.extensions(), environment, directory),
                                ExtensionPipe.REPORT);
        if (script.indexOf(0) >= 0) {
            throw new IOException(HAS_NUL);
        }
        return script;
    }

    private static String extensions(
            final List<String> programs,
            final Map<String, String> environment,
            final String directory) {
        final Map<String, String> reduced = new TreeMap<>(environment);
        reduced.keySet().removeIf(name -> name.startsWith("_") || OF_RUNTIME.contains(name));
        final StringBuilder script = new StringBuilder();
        for (int i = 0; i < programs.size(); i++) {
            script.append(
                    EXTENSION.formatted(
                            program(List.of(programs.get(i)), reduced, directory),
                            ExtensionPipe.REPORT,
                            i + 1));
        }
        return script.toString();
    }

    private static String program(
            final List<String> command,
            final Map<String, String> environment,
            final String directory) {
        final List<String> variables = new ArrayList<>();
        for (final Map.Entry<String, String> variable : environment.entrySet()) {
            variables.add(variable.getKey() + "=" + variable.getValue());
        }
        return PROGRAM.formatted(
                Programs.quote(directory), Programs.line(variables), Programs.line(command));
    }
}
