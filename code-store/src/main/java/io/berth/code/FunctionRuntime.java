package io.berth.code;

import java.util.Locale;

/** What runs the code of a function in a process. */
public enum FunctionRuntime {
    /** Its handler is {@code module.function}. */
    PYTHON,
    /** Its handler is {@code file.export}. */
    NODE,
    /** Its handler is {@code pkg.Class} or {@code pkg.Class::method}. */
    JAVA,
    /** The executable {@code bootstrap} of the code, which speaks the Runtime API itself. */
    PROVIDED,
    /** Its handler is a class that implements Berth's {@code FunctionHandler}. */
    HANDLER;

    /** As people and manifests write it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What workers that have it carry, and its functions require. */
    public String label() {
        return "runtime=" + (this == HANDLER ? JAVA : this).text();
    }

    /** Also takes Lambda's names, such as {@code nodejs22.x}. The version is that of the worker. */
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
