package io.berth.build;

import io.berth.json.Json;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Divides the user's variables, so that a result is never used with values that could have changed
 * it, and yet a new shell or CI job finds it. A variable that is not listed here reaches the build
 * and is a part of the digest. So is a listed one whose name appears in the build's inputs.
 *
 * @param passed the variables that the build gets.
 * @param digest stands for those that can change the result, and for the tools on the {@code PATH}.
 */
record BuildVariables(Map<String, String> passed, String digest) {
    /** No build gets these: they are Berth's own, or the shell sets them for each command. */
    private static final Pattern WITHHELD = anyOf("BERTH_.* _ PWD OLDPWD");

    /** These differ between two shells or two CI jobs, so a build does not get them. */
    private static final Pattern OF_SESSION =
            anyOf(
                    """
                    SHLVL TERM(_.*)? TERMINAL_.* COLORTERM LINES COLUMNS LS_COLORS PS[0-4] HOSTNAME MAIL
                    SSH_(CLIENT|CONNECTION|TTY) GPG_TTY TMUX.* STY WINDOW(ID)? DISPLAY WAYLAND_DISPLAY
                    XAUTHORITY XDG_(SESSION_.*|SEAT.*|VTNR|ACTIVATION_TOKEN) SESSION_MANAGER SECURITYSESSIONID
                    (ITERM|KITTY|KONSOLE|WEZTERM|ALACRITTY|GNOME_TERMINAL|WT|VSCODE|STARSHIP|ATUIN|DIRENV|XPC)_.*
                    INVOCATION_ID JOURNAL_STREAM SYSTEMD_EXEC_PID MEMORY_PRESSURE_.* SUDO_COMMAND
                    GITHUB_(ACTION(_.*)?|ENV|OUTPUT|PATH|STATE|STEP_SUMMARY|EVENT_.*|JOB|RUN_.*|SHA|WORKFLOW.*)
                    GITHUB_((BASE_|HEAD_)?REF.*|TRIGGERING_ACTOR|ACTOR_ID) RUNNER_(NAME|TRACKING_ID|PERFLOG)
                    ACTIONS_.* ImageVersion GITLAB_USER_.* CI_OPEN_MERGE_REQUESTS
                    CI_(JOB(?!_TOKEN)|PIPELINE|COMMIT|RUNNER|CONCURRENT|NODE|MERGE_REQUEST)_.*
                    BUILD_(ID|NUMBER|TAG|URL|DISPLAY_NAME) RUN_.*DISPLAY_URL EXECUTOR_NUMBER NODE_(NAME|LABELS)
                    (JENKINS|HUDSON)_.*COOKIE GIT_(PREVIOUS_.*)?COMMIT
                    CIRCLE_(BUILD_.*|JOB|NODE_.*|PIPELINE_.*|PREVIOUS_BUILD_NUM|SHA1|WORKFLOW_.*|OIDC_.*)
                    """);

    /** These let a tool find its files and reach its registry. They do not choose the content. */
    private static final Pattern OF_MACHINE =
            anyOf(
                    """
                    PATH HOME USER LOGNAME SHELL TMPDIR TE?MP XDG_(CACHE_HOME|RUNTIME_DIR) FNM_MULTISHELL_PATH
                    SSH_(AUTH_SOCK|AGENT_PID) GIT_ASKPASS DBUS_SESSION_BUS_ADDRESS WSL_INTEROP
                    (?i:(HTTPS?|ALL|NO)_PROXY) (?i:npm_config_cache) (PIP|UV)_CACHE_DIR GO(MOD)?CACHE
                    (NPM|NODE_AUTH|YARN_NPM_AUTH|CODEARTIFACT_AUTH|GITHUB|CI_JOB)_TOKEN GITHUB_ACTOR
                    (UV_INDEX|POETRY_HTTP_BASIC)_.*_(USERNAME|PASSWORD)
                    CI_(REGISTRY_PASSWORD|DEPENDENCY_PROXY_PASSWORD|REPOSITORY_URL)
                    """);

    /** Files that name variables although they put none into a result. */
    private static final Pattern WITHOUT_EFFECT =
            Pattern.compile(
                    "(?s).*(\\.md|/(\\.npmrc|\\.yarnrc(\\.yml)?|\\.gitlab-ci\\.yml|Jenkinsfile|(mvn|gradle)w(\\.\\w+)?)"
                            + "|/(node_modules|\\.github|\\.circleci|\\.yarn)/.*)");

    private static final List<String> TOOLS =
            List.of(
                    "node npm pnpm yarn esbuild python3 uv pip3 poetry pipenv go java mvn gradle make cc cargo"
                            .split(" "));

    private static Pattern anyOf(final String names) {
        return Pattern.compile(String.join("|", names.strip().split("\\s+")));
    }

    /** {@code command} is a line that the build runs besides those in its inputs. */
    static BuildVariables of(final Tools tools, final Collection<Path> inputs, final String command)
            throws IOException {
        final Map<String, String> passed = new HashMap<>(tools.environment());
        passed.keySet().removeIf(WITHHELD.asMatchPredicate());
        final Set<String> unnamed =
                passed.keySet().stream()
                        .filter(OF_SESSION.asMatchPredicate().or(OF_MACHINE.asMatchPredicate()))
                        .collect(Collectors.toCollection(HashSet::new));
        unnamed.removeIf(name -> isNamedIn(command, name));
        for (final Path file : inputs) {
            if (!unnamed.isEmpty() && !WITHOUT_EFFECT.matcher(file.toString()).matches()) {
                final String text = SourceIndex.text(file);
                unnamed.removeIf(name -> isNamedIn(text, name));
            }
        }
        passed.keySet()
                .removeIf(name -> unnamed.contains(name) && OF_SESSION.matcher(name).matches());
        final SortedMap<String, String> counted = new TreeMap<>(passed);
        counted.keySet().removeAll(unnamed);
        // Version managers give each shell another PATH, whose links lead to the same programs.
        final List<String> programs = new ArrayList<>();
        for (final String tool : TOOLS) {
            final Optional<Path> found = tools.find(tool);
            programs.add(found.isPresent() ? found.get().toRealPath().toString() : "");
        }
        return new BuildVariables(passed, Sha256.of(Json.bytes(List.of(counted, programs))));
    }

    static boolean isNamedIn(final String text, final String name) {
        return text.contains(name)
                && Pattern.compile("(?<!\\w)" + Pattern.quote(name) + "(?!\\w)")
                        .matcher(text)
                        .find();
    }
}
