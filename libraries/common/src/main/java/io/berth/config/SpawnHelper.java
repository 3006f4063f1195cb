package io.berth.config;

import java.io.OutputStream;
import java.io.PrintStream;

/**
 * Lets a JVM start processes after its Java has been updated. By default, Java starts each process
 * through its program {@code jspawnhelper}, which refuses a JVM of another version.
 */
public final class SpawnHelper {
    private static final String MECHANISM = "jdk.lang.Process.launchMechanism";
    private static final int FIRST_TO_DEPRECATE_VFORK = 25;
    private static final int FIRST_WITHOUT_VFORK = 27;

    private SpawnHelper() {}

    /**
     * Makes this JVM start processes without the helper, unless the operator has chosen a
     * mechanism. Call it first in {@code main}, before other threads run.
     */
    public static void avoid() {
        if (System.getProperty(MECHANISM) != null
                || !"Linux".equals(System.getProperty("os.name"))) {
            return;
        }
        final int release = Runtime.version().feature();
        System.setProperty(MECHANISM, mechanismOf(release));
        if (release >= FIRST_TO_DEPRECATE_VFORK) {
            applyWithoutWarning();
        }
    }

    /** FORK is the last resort: after each start, every page that the JVM writes faults once. */
    static String mechanismOf(final int release) {
        return release < FIRST_WITHOUT_VFORK ? "VFORK" : "FORK";
    }

    /** The warning asks the reader to remove a property that the reader has not set. */
    private static void applyWithoutWarning() {
        final PrintStream errors = System.err;
        System.setErr(new PrintStream(OutputStream.nullOutputStream()));
        try {
            Class.forName("java.lang.ProcessImpl");
        } catch (final ClassNotFoundException otherImplementation) {
            // The first start of a process applies the property.
        } finally {
            System.setErr(errors);
        }
    }
}
