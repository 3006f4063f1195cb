package io.berth.node.aeron;

import io.aeron.cluster.TimerService;
import io.berth.cluster.TermVersion;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.nio.charset.StandardCharsets;
import org.agrona.SemanticVersion;

/**
 * Has Aeron ask {@link TermVersion#major} whether a log or a snapshot is of a version that this
 * node can follow. Aeron 1.51 compares the major numbers of {@link SemanticVersion} and lets nobody
 * change that, so its check is loaded with the other name in it; from 1.52 on it is a setting,
 * {@code VersionValidator}.
 */
public final class TermVersionCheck {
    private static final String CHECK = "/io/aeron/cluster/AppVersionValidator.class";

    private TermVersionCheck() {}

    /**
     * Has to come before Aeron's own check is loaded.
     *
     * @return false where it came too late: this process then ends at a term of another level.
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

    /** Names stand in a class file as their length in two bytes and their text. */
    private static byte[] replace(final byte[] classFile, final String name, final String by) {
        return new String(classFile, StandardCharsets.ISO_8859_1)
                .replace(
                        (char) 0 + "" + (char) name.length() + name,
                        (char) 0 + "" + (char) by.length() + by)
                .getBytes(StandardCharsets.ISO_8859_1);
    }
}
