package io.berth.architecture;

import static io.berth.architecture.CompiledClass.ALL;
import static io.berth.architecture.CompiledClass.ROOT;
import static io.berth.architecture.CompiledClass.packageOf;
import static io.berth.architecture.CompiledClass.topLevelName;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.architecture.CompiledClass.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the dependencies that docs/design/architecture.md allows, and that the state machine and
 * the protocols are deterministic (rule 36).
 */
class LayersTest {
    private static final Predicate<String> STATE_MACHINE = in("io.berth.placement");

    /** What pure code may use of the JDK. */
    private static final Set<String> PURE_JDK =
            Set.of(
                    "java.lang",
                    "java.lang.invoke",
                    "java.lang.runtime",
                    "java.util",
                    "java.util.function",
                    "java.util.stream",
                    "java.nio.charset");

    private static final Set<String> IMPURE_CLASSES =
            Set.of(
                    "java.lang.Thread",
                    "java.lang.Runtime",
                    "java.lang.Process",
                    "java.lang.ProcessBuilder",
                    "java.lang.ThreadLocal",
                    "java.lang.StrictMath",
                    "java.util.Random",
                    "java.util.UUID",
                    "java.util.Date",
                    "java.util.Calendar",
                    "java.util.Timer",
                    "java.util.SplittableRandom");

    /** The libraries that every module below them may use. */
    private static final String BASE = "common sbe-schemas media-driver control";

    private static final String PROOF = BASE + " support client cluster-node";

    /** Each module, and the modules whose classes it may use. */
    private static final String ALLOWED =
            """
            common
            function-api
            media-driver common
            support
            sbe-schemas   common
            isolation     common
            control       common sbe-schemas
            client        common sbe-schemas media-driver
            code-store    BASE
            requests      BASE
            images        BASE code-store requests
            documents     common
            http-routes   BASE
            http-client   BASE
            event-client  BASE client
            invoker       BASE client
            templates     BASE code-store images event-client http-routes documents
            builds        BASE code-store images templates documents
            catalog       BASE client code-store http-routes
            functions     BASE client code-store images event-client catalog requests
            deployments   BASE client code-store event-client http-routes catalog templates
            deployments   images functions requests documents
            authority     BASE
            cluster-node  BASE code-store authority
            registry      BASE client code-store http-routes catalog authority cluster-node
            node          BASE code-store catalog authority cluster-node registry images requests
            worker        BASE client function-api http-client
            runtimes      BASE client code-store event-client function-api isolation worker images requests
            front-end     BASE client code-store http-routes http-client catalog invoker
            api           BASE client code-store event-client http-routes catalog invoker
            api           front-end templates deployments images functions requests documents
            event-store   BASE client code-store event-client catalog invoker authority cluster-node
            event-store   images functions registry requests
            relay         BASE client worker front-end
            test-cluster  BASE client code-store function-api cluster-node worker
            worker-library BASE client function-api worker
            ops-scripts   BASE client code-store http-routes catalog authority cluster-node worker front-end registry relay documents
            commands      BASE client code-store event-client http-routes catalog templates images builds deployments
            commands      api isolation functions runtimes cluster-node worker front-end event-store ops-scripts requests documents
            history       worker
            benchmarks    PROOF
            simulation    PROOF worker history
            soak          BASE client code-store catalog function-api authority worker front-end
            soak          ops-scripts history
            drills        soak PROOF code-store event-client http-routes catalog invoker function-api
            drills        images functions
            drills authority worker runtimes front-end event-store ops-scripts history benchmarks simulation
            """;

    /** The layer of each top-level directory, from the bottom. */
    private static final Map<String, Integer> LAYERS =
            Map.of(
                    "libraries", 0,
                    "sbe-schemas", 0,
                    "client", 1,
                    "cluster-node", 1,
                    "services", 2,
                    "ops-scripts", 3,
                    "lambda", 4,
                    "proof", 5);

    @Test
    void shouldImportNothingFromADirectoryAbove() {
        final Map<String, Map<String, String>> used = dependencies(CompiledClass::directory);
        assertEquals(LAYERS.keySet(), used.keySet());
        used.forEach(
                (from, targets) ->
                        targets.keySet().removeIf(to -> LAYERS.get(to) <= LAYERS.get(from)));
        used.values().removeIf(Map::isEmpty);
        assertEquals(Map.of(), used);
    }

    /** Tests count too, which the compiled main classes do not show. */
    @Test
    void shouldBuildTheBalancerWithoutTheModulesOfTheProfileLambda() throws IOException {
        final String[] parts = Files.readString(ROOT.resolve("pom.xml")).split("<profiles>");
        final List<String> platform = new ArrayList<>();
        for (final String module : elements("module", parts[1])) {
            platform.add(elements("artifactId", pomOf(module)).get(1));
        }
        assertTrue(platform.contains("event-store"), platform::toString);
        for (final String module : elements("module", parts[0])) {
            final List<String> needed =
                    elements("artifactId", pomOf(module).split("<profiles>")[0]);
            assertFalse(module.startsWith("lambda/"), module);
            assertEquals(List.of(), needed.stream().filter(platform::contains).toList(), module);
        }
    }

    private static String pomOf(final String module) throws IOException {
        return Files.readString(ROOT.resolve(module).resolve("pom.xml"));
    }

    private static List<String> elements(final String name, final String xml) {
        return Pattern.compile("<" + name + ">([^<]*)")
                .matcher(xml)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void shouldUseOnlyTheAllowedModules() {
        final Set<String> modules = new TreeSet<>();
        final Map<String, Map<String, String>> used = dependencies(CompiledClass::module);
        for (final String line :
                ALLOWED.replace("BASE", BASE).replace("PROOF", PROOF).split("\n")) {
            final List<String> words = List.of(line.split(" +"));
            modules.add(words.get(0));
            used.getOrDefault(words.get(0), new HashMap<>()).keySet().removeAll(words);
        }
        assertEquals(modules, used.keySet());
        used.values().removeIf(Map::isEmpty);
        assertEquals(Map.of(), used);
    }

    @Test
    void shouldHaveNoCycleOfPackagesOutsideTheStateMachine() {
        final Map<String, Map<String, String>> used =
                dependencies(
                        one ->
                                STATE_MACHINE.test(one.name())
                                        ? "io.berth.placement"
                                        : packageOf(one.name()));
        final Set<String> visited = new HashSet<>();
        final List<String> cycles = new ArrayList<>();
        used.keySet().forEach(start -> findCycles(used, List.of(start), visited, cycles));
        assertEquals(List.of(), cycles);
    }

    /** Searches depth first from the end of the path. Each cycle is reported with its classes. */
    private static void findCycles(
            final Map<String, Map<String, String>> used,
            final List<String> path,
            final Set<String> visited,
            final List<String> cycles) {
        final int end = path.size() - 1;
        final int start = path.indexOf(path.get(end));
        if (start < end) {
            final StringBuilder cycle = new StringBuilder();
            for (int i = start; i < end; i++) {
                cycle.append("\n").append(used.get(path.get(i)).get(path.get(i + 1)));
            }
            cycles.add(cycle + "\n");
        } else if (visited.add(path.get(end))) {
            for (final String next : used.get(path.get(end)).keySet()) {
                findCycles(
                        used,
                        Stream.concat(path.stream(), Stream.of(next)).toList(),
                        visited,
                        cycles);
            }
        }
    }

    /** The client's and the state machine's PolicySettings are the same thing. */
    @Test
    void shouldGiveEachProductClassItsOwnName() {
        final Set<String> seen = new HashSet<>();
        assertEquals(
                List.of("PolicySettings"),
                ALL.stream()
                        .filter(CompiledClass::isProduct)
                        .map(CompiledClass::name)
                        .filter(name -> !name.contains("$") && !name.endsWith("package-info"))
                        .filter(in("io.berth.schemas").negate())
                        .map(CompiledClass::topLevelName)
                        .filter(name -> !seen.add(name))
                        .toList());
    }

    @Test
    void shouldChangeVersionsAndEventSettingsOnlyInTheCatalog() {
        final Predicate<Member> isChange =
                access ->
                        access.owner().endsWith(".AdminVersions")
                                        && !access.name().startsWith("read")
                                || access.owner().endsWith(".EventClient")
                                        && access.name().matches("(set|copy)DeadLetter.*");
        assertEquals(
                Set.of("client", "catalog", "functions"),
                ALL.stream()
                        .filter(one -> one.accesses().stream().anyMatch(isChange))
                        .map(CompiledClass::module)
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @CsvSource({
        "demand,          transport cluster node",
        "placement,       demand transport cluster node",
        "cluster,         node",
        "client.protocol, client.transport transport",
        "worker.history,  schemas wire config client worker.protocol worker.sandbox worker.transport transport",
        "worker.protocol, transport worker.transport worker.sandbox worker.history client",
        "control,         transport",
        "metrics,         transport",
        "code,            transport",
        "history,         worker.protocol worker.sandbox worker.transport",
        "events,          placement demand",
        "events.state,    client control node events.dispatch events.member events.rocks events.sources",
        "events.dispatch, client node events.member events.rocks events.sources",
        "front.http,      client front.access front.invoke",
        "simulation,      node explore",
        "explore,         cluster node client.transport worker.transport",
        "bench,           cluster",
    })
    void shouldKeepPackagesFromThoseAboveThem(final String from, final String to) {
        assertNoUse(
                in("io.berth." + from),
                in(
                        Arrays.stream(to.split("\\s+"))
                                .map(name -> "io.berth." + name)
                                .toArray(String[]::new)));
    }

    /** Only what measures side by side has nodes and clients. */
    @Test
    void shouldMeasureTheStateMachineAlone() {
        assertNoUse(
                user -> packageOf(user).equals("io.berth.bench"),
                in("io.berth.node", "io.berth.client", "io.berth.bench.latency"));
    }

    /** The codecs of the real processes are one part of the simulation; all else is pure. */
    @Test
    void shouldKeepTheCodecsOfProcessesInOnePlaceOfTheSimulation() {
        assertNoUse(
                in("io.berth.simulation").and(user -> !user.startsWith("io.berth.simulation.Wire")),
                in("io.berth.cluster", "io.berth.client.transport", "io.berth.worker.transport"));
    }

    @Test
    void shouldKeepTheReplicatedTablesFromTheRules() {
        assertNoUse(
                in("io.berth.placement.state"),
                used -> packageOf(used).equals("io.berth.placement"));
    }

    /** A node's role, its sessions and the results of its offers differ between nodes. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "IngressAdapter",
                "RequestDecoder",
                "IngressDecoder",
                "OperatorDecoder",
                "EntryFrame",
                "FieldChecks"
            })
    void shouldDecodeLogEntriesWithoutAeronOrTheEgress(final String decoder) {
        assertNoUse(
                in("io.berth.placement", "io.berth.cluster", "io.berth.node")
                        .and(user -> topLevelName(user).equals(decoder)),
                in("io.aeron").or(used -> topLevelName(used).matches("EgressSessions|Outbox")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.berth.placement",
                "io.berth.client.protocol",
                "io.berth.worker.protocol"
            })
    void shouldKeepPureCodeFromEverythingImpure(final String pure) {
        assertNoUse(in(pure), in(pure).or(LayersTest::isPure).negate());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.berth.placement",
                "io.berth.client.protocol",
                "io.berth.worker.protocol"
            })
    void shouldGiveTimeAndChanceToPureCodeAsArguments(final String pure) {
        assertNone(
                in(pure),
                CompiledClass::accesses,
                access -> isImpureCall(access.owner(), access.name()));
    }

    @Test
    void shouldKeepStreamsAndThreadsOutOfTheStateMachine() {
        assertNoUse(STATE_MACHINE, in("java.util.stream").or(LayersTest::isThread));
    }

    /** The order in a hash map is no part of the state: it differs after a snapshot. */
    @Test
    void shouldIterateOverNoHashMapInTheStateMachine() {
        assertNoUse(
                STATE_MACHINE,
                Pattern.compile("java\\.util\\.(Linked|Identity|Weak)?Hash(Map|Set|table)")
                        .asMatchPredicate());
        final String iterations =
                "forEach|longForEach|intForEach|iterator|entrySet|keySet|values|stream"
                        + "|replaceAllLong|toArray";
        assertNone(
                STATE_MACHINE,
                CompiledClass::accesses,
                access ->
                        packageOf(access.owner()).equals("org.agrona.collections")
                                && access.name().matches(iterations));
    }

    @Test
    void shouldKeepFloatingPointOutOfTheStateMachine() {
        final Predicate<Member> isFloating =
                member -> member.descriptor().replaceAll("L[^;]*;", "").matches(".*[FD].*");
        assertNoUse(STATE_MACHINE, Set.of("java.lang.Double", "java.lang.Float")::contains);
        assertNone(STATE_MACHINE, CompiledClass::members, isFloating);
        assertNone(
                STATE_MACHINE,
                CompiledClass::accesses,
                access -> access.owner().equals("java.lang.Math") && isFloating.test(access));
    }

    /** Maps each part to the other parts that it uses, and each of those to an example. */
    private static Map<String, Map<String, String>> dependencies(
            final Function<CompiledClass, String> partOf) {
        final Map<String, String> parts = new HashMap<>();
        ALL.forEach(one -> parts.put(one.name(), partOf.apply(one)));
        final Map<String, Map<String, String>> dependencies = new TreeMap<>();
        for (final CompiledClass user : ALL) {
            final String from = partOf.apply(user);
            final Map<String, String> targets =
                    dependencies.computeIfAbsent(from, part -> new TreeMap<>());
            for (final String used : user.uses()) {
                final String to = parts.getOrDefault(used, from);
                if (!to.equals(from)) {
                    targets.computeIfAbsent(to, part -> user.name() + " uses " + used);
                }
            }
        }
        return dependencies;
    }

    private static void assertNoUse(
            final Predicate<String> users, final Predicate<String> forbidden) {
        assertNone(users, CompiledClass::uses, forbidden);
    }

    /** Also fails if no class is selected, so that a renamed package cannot disable its rule. */
    private static <T> void assertNone(
            final Predicate<String> users,
            final Function<CompiledClass, ? extends Iterable<T>> contents,
            final Predicate<T> forbidden) {
        final List<CompiledClass> selected =
                ALL.stream().filter(one -> users.test(one.name())).toList();
        assertFalse(selected.isEmpty(), "the rule applies to no class");
        final List<String> violations = new ArrayList<>();
        for (final CompiledClass user : selected) {
            for (final T content : contents.apply(user)) {
                if (forbidden.test(content)) {
                    violations.add(user.name() + " uses " + content);
                }
            }
        }
        assertEquals(List.of(), violations);
    }

    /** Selects the names of classes in these packages and their subpackages. */
    private static Predicate<String> in(final String... packages) {
        return Stream.of(packages)
                .map(name -> name + ".")
                .<Predicate<String>>map(prefix -> className -> className.startsWith(prefix))
                .reduce(Predicate::or)
                .orElseThrow();
    }

    private static boolean isPure(final String className) {
        final String name = packageOf(className);
        return name.startsWith("io.berth.schemas")
                || name.equals("io.berth.wire")
                || name.equals("io.berth.migration")
                || name.equals("org.agrona")
                || name.equals("org.agrona.collections")
                || name.equals("org.agrona.sbe")
                || className.equals("org.agrona.concurrent.UnsafeBuffer")
                || className.equals("java.nio.ByteOrder")
                || PURE_JDK.contains(name) && !IMPURE_CLASSES.contains(className);
    }

    /** A thread class of the state machine itself shows in its use of a superclass. */
    private static boolean isThread(final String className) {
        try {
            return !STATE_MACHINE.test(className)
                    && Thread.class.isAssignableFrom(
                            Class.forName(className, false, LayersTest.class.getClassLoader()));
        } catch (final ClassNotFoundException missing) {
            throw new AssertionError(missing);
        }
    }

    /** {@code System.arraycopy} is as pure as it gets; the rest of {@code System} is not. */
    private static boolean isImpureCall(final String owner, final String member) {
        return switch (owner) {
            case "java.lang.System" -> !member.equals("arraycopy");
            case "java.lang.Math" -> member.equals("random");
            case "java.lang.Object" -> member.equals("wait") || member.startsWith("notify");
            default -> false;
        };
    }
}
