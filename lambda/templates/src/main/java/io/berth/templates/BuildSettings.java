package io.berth.templates;

import java.util.List;
import java.util.Map;

/**
 * What a template says about building a function's or a layer's code.
 *
 * @param method SAM's {@code BuildMethod} or a plugin's name. If it is empty, the files decide.
 * @param logicalId the resource's name in the template, after which a Makefile names its target.
 * @param bundling how esbuild runs if it is needed.
 * @param options further settings by the names that this class declares.
 */
public record BuildSettings(
        String method, String logicalId, Bundling bundling, Map<String, String> options) {
    public static final String ESBUILD = "esbuild";
    public static final String MAKEFILE = "makefile";

    /** The option that is {@code true} if npm must refuse an outdated lock file. */
    public static final String NPM_CI = "UseNpmCi";

    /** The option with the directory of the Makefile. */
    public static final String CONTEXT_PATH = "ContextPath";

    /** The option with the directory in which {@code make} runs. */
    public static final String WORKING_DIRECTORY = "WorkingDirectory";

    /** The option with the directory whose files {@code make} needs. */
    public static final String PROJECT_ROOT = "ProjectRootDirectory";

    /** The option with the name of a Python project's list of requirements. */
    public static final String REQUIREMENTS = "fileName";

    /** The option with the WSGI application that {@code serverless-wsgi} serves. */
    public static final String WSGI_APP = "app";

    /**
     * The option with the tools, such as {@code poetry}, whose locks come before any other list.
     */
    public static final String EXPORTERS = "exporters";

    /** The option with the arguments of {@code poetry export} that select groups. */
    public static final String POETRY_GROUPS = "poetryGroups";

    /** The option with a line for each directory of packages, relative to the code. */
    public static final String VENDORS = "vendor";

    /** The option that is present if a layer has the packages that the project lists. */
    public static final String NO_PACKAGES = "noPackages";

    /** The option that is present if each TypeScript module becomes a file of its own. */
    public static final String KEEP_MODULES = "keepModules";

    /** The options of {@code make} whose values are paths. */
    public static final List<String> PATHS = List.of(CONTEXT_PATH, WORKING_DIRECTORY, PROJECT_ROOT);

    /** The files decide whether and how they are built. */
    public static final BuildSettings INFERRED =
            new BuildSettings("", "", Bundling.OWN_CODE, Map.of());

    /** The files are the result of a build. */
    public static final BuildSettings NONE =
            new BuildSettings("none", "", Bundling.OWN_CODE, Map.of());

    /**
     * The settings of esbuild.
     *
     * @param entryPoints the files to compile, with or without their extensions. If there are none,
     *     the handler names the file.
     * @param flags esbuild's own options.
     * @param packages the packages that are deployed beside the bundle, or null for all
     *     dependencies, together with the project's other files.
     * @param keepsPaths whether each result has the directory of its source.
     */
    public record Bundling(
            List<String> entryPoints,
            List<String> flags,
            List<String> packages,
            boolean keepsPaths) {
        /** Packages stay outside the bundle, so native ones and those that read files work. */
        public static final Bundling OWN_CODE = new Bundling(List.of(), List.of(), null, true);
    }

    public String option(final String name, final String ifAbsent) {
        return options.getOrDefault(name, ifAbsent);
    }
}
