package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs that were compiled against a release run with today's classes: no member of the public
 * API ({@link ApiSurface}) has gone or changed its types. A record that gains a component must
 * therefore keep its former constructor.
 */
class ReleasedApiTest {
    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#all")
    void shouldKeepEveryMemberThatProgramsUse(final Released release) throws Exception {
        final List<String> released = release.lines("api.txt");
        assertTrue(released.size() > 500, "nothing to compare");

        final Set<String> known = new HashSet<>();
        final Set<String> members = new HashSet<>();
        for (final String line : released) {
            final String name = line.substring(0, line.indexOf(' '));
            if (known.add(name)) {
                final Class<?> type = ApiSurface.load(name);
                assertTrue(Modifier.isPublic(type.getModifiers()), name + " is not public");
                members.addAll(ApiSurface.membersOf(type));
            }
        }

        assertEquals(List.of(), release.missing("api.txt", members));
    }
}
