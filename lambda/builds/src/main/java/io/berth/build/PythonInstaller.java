package io.berth.build;

import io.berth.code.FileTrees;
import io.berth.code.RuntimeLabels;
import io.berth.manifest.FunctionRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs uv, or else pip, for a version of Python and a processor that need not be this machine's.
 */
final class PythonInstaller {
    /** The minor version of the oldest glibc that wheels may need: that of RHEL 8 and Debian 10. */
    private static final int GLIBC = 28;

    private static final int OLDEST_GLIBC = 17;
    private static final String RECORDS_OF_MACHINE =
            "(?m)^([./]*bin/|.*-info/(direct_url|uv_cache)\\.json,).*\\R?";

    /** For a path that is long or has a space, installers start Python through the shell. */
    private static final Pattern INTERPRETER =
            Pattern.compile("#!(.*python.*|/bin/sh\\n'''exec.*\\n' ''')");

    private static final Pattern PRIVATE_INDEX =
            Pattern.compile("(?m)^(-i|--index-url)[ =]*+(?!https://pypi\\.)");

    /**
     * pip has no option for the values of markers, and takes them from the Python that runs it.
     * This {@code sitecustomize} replaces them, but not in the processes that build a package
     * locally.
     */
    private static final String MARKERS =
            """
            import os

            if os.environ.pop("MARKERS_FOR_PIP", None):
                from pip._vendor.packaging import markers

                values = dict(
                    markers.default_environment(),
                    implementation_name="cpython",
                    implementation_version="%1$s.0",
                    os_name="posix",
                    platform_machine="%2$s",
                    platform_python_implementation="CPython",
                    platform_system="Linux",
                    python_full_version="%1$s.0",
                    python_version="%1$s",
                    sys_platform="linux",
                )
                markers.default_environment = values.copy
            """;

    private final BuildWorkspace workspace;
    private final Tools tools;
    private final Path directory;
    private final String version;
    private final String processor;
    private final Map<String, String> ofPip;

    /**
     * @param directory the copy of the project, from which relative requirements start.
     * @param hasOwnIndex whether the project names an index for uv.
     */
    PythonInstaller(
            final BuildWorkspace workspace,
            final Path directory,
            final BuildRequest request,
            final boolean hasOwnIndex)
            throws IOException {
        this.workspace = workspace;
        this.directory = directory;
        tools = workspace.tools;
        ofPip = PipSettings.forUv(tools.environment(), hasOwnIndex);
        processor = request.architecture().equals(RuntimeLabels.ARM) ? "aarch64" : "x86_64";
        version = request.version().isEmpty() ? ownVersion() : request.version();
    }

    private String ownVersion() throws IOException {
        final List<String> command = List.of(tools.require("python3", "install it"), "--version");
        return FunctionRuntime.PYTHON.versionIn(run(directory, Map.of(), command));
    }

    /**
     * Refuses sources that the installed tools would ignore, since anybody can publish a package of
     * the same name in the public index. {@code project} may be null.
     */
    static void check(
            final Tools tools, final Requirements requirements, final PythonProject project) {
        if (tools.find("uv").isEmpty() && findPip(tools).isEmpty()) {
            throw Tools.missing("neither uv nor pip is on the PATH: install one of them");
        }
        if (project == null) {
            return;
        }
        if (project.needsUv()) {
            tools.require(
                    "uv",
                    project.isLocked()
                            ? "uv.lock needs it"
                            : "install it, as pip ignores the project's sources and indexes");
            return;
        }
        final Optional<String> setting = project.foreignSource(requirements, tools.environment());
        if (setting.isPresent()) {
            throw new BuildFailure(
                    "uv and pip ignore %s in %s, and would use the public index: install Poetry if it is for that, or export a requirements.txt"
                            .formatted(setting.get(), requirements.file()));
        }
    }

    private static Optional<Path> findPip(final Tools tools) {
        return tools.find("pip3").or(() -> tools.find("pip"));
    }

    /** {@code more} names packages besides those that the project lists. */
    void install(
            final Requirements requirements,
            final PythonProject project,
            final List<String> more,
            final Path target)
            throws IOException {
        // uv builds a local package again only if one of these files has changed.
        for (final Path input : workspace.inputs()) {
            if (input.toString().matches("(?s).*/(pyproject\\.toml|setup\\.(py|cfg))")) {
                workspace.copyOf(input).toFile().setLastModified(System.currentTimeMillis());
            }
        }
        final List<String> wanted = new ArrayList<>(more);
        final Optional<Path> uv = tools.find("uv");
        final Map<String, String> unset = new HashMap<>();
        if (project != null && project.needsUv()) {
            installLocked(uv.orElseThrow(), project, target);
        } else if (requirements != null) {
            final Path list = listOf(requirements, uv.isEmpty());
            wanted.addAll(List.of("--requirement", list.toString()));
            // Unlike pip, uv would prefer a mirror of the public index to the list's private one.
            if (PRIVATE_INDEX.matcher(SourceIndex.text(list)).find()) {
                unset.putAll(Map.of("UV_DEFAULT_INDEX", "", "UV_INDEX_URL", ""));
            }
        }
        if (uv.isEmpty()) {
            installWithPip(findPip(tools).orElseThrow(), wanted, target);
        } else if (!wanted.isEmpty()) {
            run(directory, unset, command(uv.get(), installWithUv(target), wanted));
        }
        forgetThisMachine(target);
        compile(target);
    }

    /** Removes paths and times, which are wrong on workers and would differ between two clones. */
    private static void forgetThisMachine(final Path target) throws IOException {
        Files.deleteIfExists(target.resolve(".lock"));
        for (final Path command : FileListing.of(target.resolve("bin"), any -> true).values()) {
            final Matcher start = INTERPRETER.matcher(SourceIndex.text(command));
            if (start.lookingAt()) {
                Files.writeString(command, start.replaceFirst("#!/usr/bin/env python3"));
            }
        }
        for (final Path info : FileTrees.list(target)) {
            final Path record = info.resolve("RECORD");
            if (info.toString().endsWith(".dist-info") && Files.exists(record)) {
                Files.deleteIfExists(info.resolve("direct_url.json"));
                Files.deleteIfExists(info.resolve("uv_cache.json"));
                Files.writeString(
                        record, SourceIndex.text(record).replaceAll(RECORDS_OF_MACHINE, ""));
            }
        }
    }

    private List<String> installWithUv(final Path target) {
        return withPlatform("pip", "install", "--target=" + target, "--link-mode=copy");
    }

    private List<String> withPlatform(final String... arguments) {
        final List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--python-version=" + version);
        all.add("--python-platform=" + processor + "-manylinux_2_" + GLIBC);
        return all;
    }

    /** Unlike a list of requirements, a {@code pylock.toml} has each package's URL and hash. */
    private void installLocked(final Path uv, final PythonProject project, final Path target)
            throws IOException {
        final Path member = workspace.copyOf(project.directory);
        // The paths in the file start from the root for an export, and else from the project.
        final Path start = project.isLocked() ? workspace.copyOf(project.top) : member;
        final Path lock = start.resolve("pylock.berth.toml");
        final List<String> output =
                List.of("--quiet", "--format=pylock.toml", "--output-file=" + lock);
        final List<String> indexes = project.indexesWithLogins(tools.environment());
        final String all =
                tools.environment().getOrDefault("UV_INDEX", "") + ' ' + String.join(" ", indexes);
        final Map<String, String> logins =
                indexes.isEmpty() ? Map.of() : Map.of("UV_INDEX", all.strip());
        Files.deleteIfExists(lock);
        if (project.isLocked()) {
            checkLock(uv, project, member);
            final List<String> export =
                    List.of("export", "--frozen", "--no-default-groups", "--no-emit-project");
            run(member, logins, command(uv, export, output));
        } else {
            final List<String> compile = withPlatform("pip", "compile", Requirements.PROJECT_FILE);
            run(member, Map.of(), command(uv, compile, output));
        }
        // uv compares the required version with this machine's Python, and not with the function's.
        Files.writeString(
                lock,
                Files.readString(lock)
                        .replaceAll("(?m)^requires-python = .*", "")
                        .replace("editable = true", "editable = false"));
        run(
                start,
                logins,
                command(uv, installWithUv(target), List.of("--requirement", lock.toString())));
    }

    /**
     * An outdated lock lacks packages, and a new one would have versions that nobody has tested.
     */
    private void checkLock(final Path uv, final PythonProject project, final Path member)
            throws IOException {
        try {
            workspace.run(
                    member,
                    Map.of("UV_PYTHON_DOWNLOADS", "never"),
                    List.of(uv.toString(), "lock", "--check", "--offline"));
        } catch (final BuildFailure unconfirmed) {
            // For uv, a mirror of the lock's index is a change too.
            if (UvLock.differs(project)
                    || unconfirmed.output().contains("needs to be updated")
                            && !PythonProject.hasIndexVariable(tools.environment())) {
                throw new BuildFailure(
                        "%s does not match pyproject.toml: run 'uv lock'"
                                .formatted(project.top.resolve(PythonProject.LOCK)));
            }
        }
    }

    /** An editable package would only point at this machine's files, so it becomes a plain one. */
    private Path listOf(final Requirements requirements, final boolean forPip) throws IOException {
        final Path copy = workspace.copyOf(requirements.file());
        final Path list = copy.resolveSibling("berth-requirements.txt");
        if (requirements.isProject()) {
            return Files.write(list, requirements.lines());
        }
        final String text = SourceIndex.text(copy).replaceAll("(?m)^(-e|--editable)[ =]+", "");
        // pip refuses a list in which only some packages have hashes, and a directory has none.
        final boolean isMixed =
                copy.endsWith(PythonExport.LIST) && text.matches("(?sm).*(file:|git\\+|^\\.).*");
        return Files.writeString(
                list, forPip && isMixed ? text.replaceAll("--hash=\\S+", "") : text);
    }

    /** For another platform pip takes only wheels, so it first makes wheels of pure sources. */
    private void installWithPip(final Path pip, final List<String> wanted, final Path target)
            throws IOException {
        final List<String> install =
                new ArrayList<>(
                        List.of(
                                "install",
                                "--target=" + target,
                                "--python-version=" + version,
                                "--implementation=cp",
                                "--only-binary=:all:",
                                "--no-compile",
                                "--platform=manylinux2014_" + processor));
        for (int minor = GLIBC; minor >= OLDEST_GLIBC; minor--) {
            install.add("--platform=manylinux_2_" + minor + '_' + processor);
        }
        final Path hook = workspace.emptied("markers");
        Files.writeString(hook.resolve("sitecustomize.py"), MARKERS.formatted(version, processor));
        final Map<String, String> markers =
                Map.of("PYTHONPATH", hook.toString(), "MARKERS_FOR_PIP", "1");
        try {
            run(directory, markers, command(pip, install, wanted));
        } catch (final BuildFailure failure) {
            if (failure.isUnavailable()) {
                throw failure;
            }
            final Path wheels = workspace.emptied("wheels");
            try {
                run(
                        directory,
                        markers,
                        command(pip, List.of("wheel", "--wheel-dir=" + wheels), wanted));
            } catch (final BuildFailure also) {
                throw failure;
            }
            install.add("--find-links=" + wheels);
            run(directory, markers, command(pip, install, wanted));
        }
    }

    /** Code is read-only in a sandbox, so each cold start would otherwise compile its packages. */
    private void compile(final Path target) throws IOException {
        final Optional<Path> python = tools.find("python" + version);
        try {
            if (python.isPresent()) {
                run(
                        directory,
                        Map.of(),
                        command(
                                python.get(),
                                List.of("-I", "-m", "compileall", "-qq", "-f", "-j0", "-d", "."),
                                List.of("--invalidation-mode=checked-hash", target.toString())));
            }
        } catch (final BuildFailure ignored) {
            // Packages contain files that are not meant to compile, such as templates.
        }
    }

    private static List<String> command(
            final Path program, final List<String> first, final List<String> rest) {
        final List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(first);
        command.addAll(rest);
        return command;
    }

    private String run(final Path where, final Map<String, String> more, final List<String> command)
            throws IOException {
        final Map<String, String> variables =
                new HashMap<>(
                        Map.of(
                                "PIP_DISABLE_PIP_VERSION_CHECK", "1",
                                "PIP_ROOT_USER_ACTION", "ignore",
                                "PIP_RETRIES", "1",
                                "UV_PYTHON_DOWNLOADS", "never"));
        variables.putAll(ofPip);
        variables.keySet().removeAll(tools.environment().keySet());
        variables.putAll(more);
        return workspace.run(where, variables, command);
    }
}
