package io.berth.config;

import org.agrona.DirectBuffer;

/**
 * Checks that the JVM opens the JDK package that Agrona's buffers need. Call it before creating a
 * buffer, so that users see the missing option instead of an {@link IllegalAccessError}.
 */
public final class JdkAccess {
    private static final String PACKAGE = "jdk.internal.misc";

    /** The required JVM option. An executable jar can use {@code Add-Opens} in its manifest. */
    public static final String FLAG = "--add-opens=java.base/" + PACKAGE + "=ALL-UNNAMED";

    private JdkAccess() {}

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
