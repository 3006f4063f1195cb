package io.berth.config;

import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Checks that the JVM opens the JDK package that Agrona's buffers need. Call it before creating a
 * buffer, so that users see the missing option instead of an {@link IllegalAccessError}.
 */
public final class JdkAccess {
    private static final String PACKAGE = "jdk.internal.misc";

    /** The required JVM option. An executable jar can use {@code Add-Opens} in its manifest. */
    public static final String FLAG = "--add-opens=java.base/" + PACKAGE + "=ALL-UNNAMED";

    private static final int FIRST_TO_GUARD_FINAL_FIELDS = 26;

    private JdkAccess() {}

    /** Returns {@link #FLAG}, and on a Java that has it, the option to set Aeron's final fields. */
    public static List<String> optionsFor(final Runtime.Version java) {
        return java.feature() >= FIRST_TO_GUARD_FINAL_FIELDS
                ? List.of(FLAG, "--enable-final-field-mutation=ALL-UNNAMED")
                : List.of(FLAG);
    }

    /**
     * @throws ConfigurationException with a one-line remedy if the package is not open.
     */
    public static void require() {
        if (!Object.class.getModule().isExported(PACKAGE, DirectBuffer.class.getModule())) {
            throw new ConfigurationException(
                    "Berth needs the JVM option "
                            + FLAG
                            + " (or, in the manifest of a jar started with java -jar, Add-Opens:"
                            + " java.base/"
                            + PACKAGE
                            + ")");
        }
    }
}
