package io.berth.code;

import java.util.Locale;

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
    HANDLER;

    /** Returns the lower-case name that users and manifests use. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the label that workers with this runtime have and that its functions require. */
    public String label() {
        return "runtime=" + (this == HANDLER ? JAVA : this).text();
    }

    /** Parses a name, also Lambda's such as {@code nodejs22.x}, ignoring any version in it. */
    public static FunctionRuntime parse(final String name) {
        for (final FunctionRuntime runtime : values()) {
            if (name.strip().matches("(?i)" + runtime + "(js)?( ?[0-9.][0-9a-z.]*)?")) {
                return runtime;
            }
        }
        throw new BadCode(
                "a runtime is python, node, java, or provided for an executable 'bootstrap' in any language, not '"
                        + name
                        + "'");
    }
}
