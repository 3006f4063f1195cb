package io.berth.node.aeron;

import io.aeron.cluster.TimerService;
import io.berth.cluster.TermVersion;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.nio.charset.StandardCharsets;
import org.agrona.SemanticVersion;

/**
 * Patches Aeron's version check for logs and snapshots to call {@link TermVersion#major} instead of
 * {@link SemanticVersion#major}. Aeron 1.51 has no hook, so the class is loaded with the name
 * replaced. Aeron 1.52 adds the setting {@code VersionValidator}.
 */
public final class TermVersionCheck {
    private static final String CHECK = "/io/aeron/cluster/AppVersionValidator.class";

    private TermVersionCheck() {}

    /**
     * Installs the patch. Returns false if Aeron's class is already loaded, in which case the node
     * exits when the feature level changes.
     */
    public static boolean install() {
        try (InputStream in = TimerService.class.getResourceAsStream(CHECK)) {
            final byte[] changed =
                    replace(
                            in.readAllBytes(),
                            name(SemanticVersion.class),
                            name(TermVersion.class));
            MethodHandles.privateLookupIn(TimerService.class, MethodHandles.lookup())
                    .defineClass(changed);
            return true;
        } catch (final IOException | IllegalAccessException | LinkageError tooLate) {
            return false;
        }
    }

    private static String name(final Class<?> type) {
        return type.getName().replace('.', '/');
    }

    /** Replaces a name in a class file, which stores it as a two-byte length and the text. */
    private static byte[] replace(final byte[] classFile, final String name, final String by) {
        return new String(classFile, StandardCharsets.ISO_8859_1)
                .replace(
                        (char) 0 + "" + (char) name.length() + name,
                        (char) 0 + "" + (char) by.length() + by)
                .getBytes(StandardCharsets.ISO_8859_1);
    }
}
