package io.berth.architecture;

import static io.berth.architecture.CompiledClass.ALL;
import static io.berth.architecture.CompiledClass.topLevelName;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.architecture.CompiledClass.Member;
import io.berth.transport.AeronMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the checklist for upgrading Aeron and Java with the compiled code. */
class AeronChecklistTest {
    private static final Path CHECKLIST = Path.of("../../docs/internals/aeron-internals.md");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    /** The methods that can reach a private member of another class. */
    private static final Set<String> ACCESS_OVERRIDES =
            Set.of(
                    "setAccessible",
                    "trySetAccessible",
                    "privateLookupIn",
                    "objectFieldOffset",
                    "staticFieldOffset");

    @ParameterizedTest
    @EnumSource(AeronMember.Component.class)
    void shouldFindEveryMemberInThisVersionOfAeron(final AeronMember.Component component) {
        component.lookUpMembers();
    }

    @Test
    void shouldListExactlyThePrivateMembersThatEachClassUses() throws IOException {
        final Map<String, Set<String>> listed = new TreeMap<>();
        for (final List<List<String>> row : table("Private members")) {
            for (final String member : row.get(1)) {
                listed.computeIfAbsent(member, name -> new TreeSet<>()).addAll(row.get(0));
            }
        }
        final Map<String, Set<String>> used = new TreeMap<>();
        for (final AeronMember member : AeronMember.values()) {
            used.put(member.nameInAeron(), new TreeSet<>());
        }
        for (final CompiledClass user : ALL) {
            final String name = topLevelName(user.name());
            for (final Member access : user.accesses()) {
                if (isConstant(access) && !name.equals("AeronMember")) {
                    used.get(AeronMember.valueOf(access.name()).nameInAeron()).add(name);
                }
            }
        }
        assertEquals(used, listed);
    }

    @Test
    void shouldOverrideAccessChecksOnlyInTheListedClasses() throws IOException {
        // The last three belong to proof tools, which inspect only Berth's own objects.
        final Set<String> allowed =
                new TreeSet<>(
                        Set.of(
                                "AeronMember",
                                "TermVersionCheck",
                                "ObjectSizes",
                                "ObjectDigest",
                                "Call"));
        table("The JDK's internals").forEach(row -> allowed.addAll(row.get(0)));
        final Set<String> overriding = new TreeSet<>();
        for (final CompiledClass user : ALL) {
            if (user.accesses().stream().anyMatch(one -> ACCESS_OVERRIDES.contains(one.name()))) {
                overriding.add(topLevelName(user.name()));
            }
        }
        overriding.removeIf(name -> name.endsWith("_jmhTest")); // JMH generates these
        assertEquals(allowed, overriding);
    }

    /** A class in one of Aeron's packages could use its package-private members. */
    @Test
    void shouldHaveNoClassInAnotherProjectsPackage() {
        assertEquals(
                List.of(),
                ALL.stream()
                        .map(CompiledClass::name)
                        .filter(name -> !name.startsWith("io.berth."))
                        .toList());
    }

    private static boolean isConstant(final Member access) {
        return access.owner().equals(AeronMember.class.getName())
                && access.descriptor().equals(AeronMember.class.descriptorString());
    }

    /** Returns the rows under a heading. Each cell is the list of its texts in backticks. */
    private static List<List<List<String>>> table(final String heading) throws IOException {
        final String section = Files.readString(CHECKLIST).split("\n## " + heading + "\n")[1];
        final List<List<List<String>>> rows = new ArrayList<>();
        for (final String line : section.split("\n## ")[0].split("\n")) {
            if (line.startsWith("| `")) {
                rows.add(
                        Stream.of(line.substring(1).split("\\|"))
                                .map(cell -> CODE.matcher(cell).results())
                                .map(codes -> codes.map(code -> code.group(1)).toList())
                                .toList());
            }
        }
        return rows;
    }
}
