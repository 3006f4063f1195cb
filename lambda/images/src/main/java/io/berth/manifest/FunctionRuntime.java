package io.berth.manifest;

import io.berth.code.BadCode;
import io.berth.wire.LabelText;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The language runtime that runs a function's code in a process. */
public enum FunctionRuntime {
    /** Python, with a handler of the form {@code module.function}. */
    PYTHON,
    /** Node.js, with a handler of the form {@code file.export}. */
    NODE,
    /** Java, with a handler of the form {@code pkg.Class} or {@code pkg.Class::method}. */
    JAVA,
    /** A custom runtime: the code's {@code bootstrap} executable calls the Runtime API itself. */
    PROVIDED,
    /** Java, with a handler class that implements Berth's {@code FunctionHandler}. */
    HANDLER,
    /** Ruby, with a handler of the form {@code file.method} or {@code file.Class.method}. */
    RUBY,
    /** Lambda's {@code go1.x}: the handler names an executable that calls the Runtime API. */
    GO,
    /** A container image, which brings its own client of the Runtime API. */
    IMAGE;

    private static final Pattern VERSION = Pattern.compile("(\\d{1,3})(\\.\\d{1,3})?");

    /** Returns the lower-case name that users and manifests use. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns Lambda's name without a version, such as {@code nodejs}. */
    public String family() {
        return this == NODE ? "nodejs" : (this == HANDLER ? JAVA : this).text();
    }

    /** Returns whether both are the same runtime to a user, as the two kinds of Java are. */
    public boolean isSameLanguage(final FunctionRuntime other) {
        return family().equals(other.family());
    }

    /** Returns the runtime that a worker must offer to run this one. */
    public FunctionRuntime offeredAs() {
        return this == HANDLER ? JAVA : this == GO ? PROVIDED : this;
    }

    /**
     * Returns whether the worker supplies an interpreter, as opposed to the code being a program.
     */
    public boolean hasInterpreter() {
        return offeredAs() != PROVIDED && this != IMAGE;
    }

    /** Returns whether {@code berth runtimes install} has versions of this runtime. */
    public boolean isInstallable() {
        return this == PYTHON || this == NODE || this == JAVA;
    }

    /** Returns the label that workers with this runtime have and that its functions require. */
    public String label() {
        return "runtime=" + offeredAs().text();
    }

    /** Returns the label of an interpreter's version, such as {@code runtime/python3.12}. */
    public String label(final String version) {
        return LabelText.PREFERRED + nameOf(version);
    }

    /**
     * Returns the part of the first version number in the text that Lambda's names distinguish:
     * {@code 3.12} for Python and Ruby, {@code 20} for Node and Java. Empty if there is none.
     */
    public String versionIn(final String text) {
        final Matcher number = VERSION.matcher(text);
        if (!hasInterpreter() || !number.find()) {
            return "";
        }
        if (this == PYTHON || this == RUBY) {
            return number.group(2) == null ? "" : number.group();
        }
        // Java 8 calls itself 1.8.
        return number.group().equals("1.8") ? "8" : number.group(1);
    }

    /**
     * Returns a result of {@link #versionIn} as it is, or the oldest version that Berth's bootstrap
     * supports if that is newer.
     */
    public String nearestSupported(final String version) {
        final String oldest =
                switch (this) {
                    case PYTHON -> "3.8";
                    case NODE -> "18";
                    case RUBY -> "2.7";
                    case JAVA, HANDLER -> "8";
                    case PROVIDED, GO, IMAGE -> version;
                };
        return !version.isEmpty() && Arrays.compare(numbers(version), numbers(oldest)) < 0
                ? oldest
                : version;
    }

    private static int[] numbers(final String version) {
        return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }

    /** Returns Lambda's name for a result of {@link #versionIn}, such as {@code nodejs20.x}. */
    public String nameOf(final String version) {
        return family() + version + (this == NODE && !version.isEmpty() ? ".x" : "");
    }

    /** Parses a name, also Lambda's such as {@code nodejs22.x}, ignoring any version in it. */
    public static FunctionRuntime parse(final String name) {
        for (final FunctionRuntime runtime : values()) {
            if (runtime != IMAGE
                    && name.strip().matches("(?i)" + runtime + "(js)?( ?[0-9.][0-9a-z.]*)?")) {
                return runtime;
            }
        }
        throw new BadCode(
                "a runtime is python, node, java, ruby, go1.x, or provided for an executable 'bootstrap' in any language, not '"
                        + name
                        + "'");
    }

    /**
     * Returns Lambda's spelling of a name that {@link #parse} accepts, such as {@code nodejs20.x}
     * for {@code Node 20}, or an empty text if the name has no version.
     */
    public static String nameWithVersion(final String typed) {
        final FunctionRuntime runtime = parse(typed);
        final String plain = typed.replaceAll("\\s", "").toLowerCase(Locale.ROOT);
        if (runtime == GO) {
            return "go1.x";
        }
        if (plain.matches("(provided|java8)\\.al\\d{1,4}")) {
            return plain;
        }
        final String version = runtime.versionIn(plain);
        return version.isEmpty() ? "" : runtime.nameOf(version);
    }
}
