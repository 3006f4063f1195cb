package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.LoadReport;
import io.berth.placement.message.WorkerRequests;
import io.berth.placement.state.FeatureLevel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * Replays simulated cells, with faults and operators, as a release decided them. At that release's
 * feature level this version must reach the same digests, of its state and of all its output, and
 * the same snapshots. A difference means that a decision has changed without asking for its {@link
 * FeatureLevel}. {@code ReleaseRecorder} in the simulation module writes the files.
 *
 * <p>A line holds a message's values in the order of its fields. Fields that were added since the
 * release must therefore be declared last. They keep their initial value, which in a record is
 * zero, false, the empty string or null.
 */
class ReleasedDecisionsTest {
    private static final Map<String, Method> COMMANDS =
            Arrays.stream(PlacementCommands.class.getMethods())
                    .collect(
                            Collectors.toMap(
                                    Method::getName,
                                    Function.identity(),
                                    (one, other) ->
                                            one.getParameterCount() > other.getParameterCount()
                                                    ? one
                                                    : other));

    private static final Pattern MEASUREMENT =
            Pattern.compile(
                    "functionId=(-?\\d+), version=(-?\\d+), cpuNs=(-?\\d+), runNs=(-?\\d+)");

    // Looking these up for every line would take longer than the replay itself.
    private static final Map<String, Optional<Class<?>>> MESSAGES = new ConcurrentHashMap<>();
    private static final Map<Class<?>, List<Field>> FIELDS = new ConcurrentHashMap<>();

    private PlacementStateMachine machine;
    private int level;

    /** What the message in hand repeats, or null between messages. */
    private Group group;

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "/releases.csv")
    void shouldDecideAsAReleaseDidAtItsLevel(
            final String release, final String commit, final int releasedLevel) throws Exception {
        level = releasedLevel;
        int compared = 0;
        try (BufferedReader lines = read("/released/" + commit + "/commands.txt.gz")) {
            Iterator<String> begin = null;
            int number = 1;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                final Iterator<String> words = Arrays.asList(line.split("\t", -1)).iterator();
                final String name = words.next();
                if ("cell".equals(name)) {
                    machine = new PlacementStateMachine(silent());
                } else if ("digests".equals(name)) {
                    if (group == null) {
                        assertEquals(line, digests(), "line " + number);
                    } else {
                        group.digests.put(group.elements.size(), line);
                    }
                    compared++;
                } else if ("snapshot".equals(name)) {
                    assertEquals(line, snapshot(), "line " + number);
                } else if (name.startsWith("begin")) {
                    begin = words;
                    group = new Group();
                } else if (name.startsWith("end")) {
                    receive(received(name.substring(3)), begin);
                    assertEquals(Map.of(), group.digests, "line " + number);
                    group = null;
                } else if (group != null) {
                    group.elements.add(read(received(name), words));
                } else if (received(name) == null) {
                    apply(COMMANDS.get(name), words);
                } else {
                    receive(received(name), words);
                }
                number++;
            }
        }
        assertTrue(compared > 80, compared + " digests");
        assertEquals(level, machine.featureLevel());
    }

    private static Class<?> received(final String name) {
        return MESSAGES.computeIfAbsent(name, any -> Optional.ofNullable(Messages.received(name)))
                .orElse(null);
    }

    private void receive(final Class<?> message, final Iterator<String> words) throws Exception {
        final long timestampNs = Long.parseLong(words.next());
        machine.receive(timestampNs, (IngressMessage) read(message, words));
    }

    private Object read(final Class<?> message, final Iterator<String> words) throws Exception {
        if (message.isRecord()) {
            return valueOf(message, words);
        }
        final Object result = message.getConstructor().newInstance();
        for (final Field field : FIELDS.computeIfAbsent(message, Messages::fields)) {
            if (field.getType() == List.class || words.hasNext()) {
                field.set(result, valueOf(field.getType(), words));
            }
        }
        if (result instanceof WorkerRequests.WorkerPulse pulse && words.hasNext()) {
            readLoad(pulse.load(), words);
        }
        return result;
    }

    private static void readLoad(final LoadReport load, final Iterator<String> words) {
        final String cores = words.next();
        if (cores.equals("null")) {
            return;
        }
        load.cores = Long.parseLong(cores);
        load.availableCpu = Long.parseLong(words.next());
        load.idleCpu = Long.parseLong(words.next());
        load.bookedDemand = Long.parseLong(words.next());
        load.startDemand = Long.parseLong(words.next());
        load.speed = Integer.parseInt(words.next());
        load.isFaulty = Boolean.parseBoolean(words.next());
        final Matcher function = MEASUREMENT.matcher(words.next());
        while (function.find()) {
            load.add(
                    Long.parseLong(function.group(1)),
                    Integer.parseInt(function.group(2)),
                    Long.parseLong(function.group(3)),
                    Long.parseLong(function.group(4)));
        }
    }

    private String digests() {
        return "digests\t" + machine.rollingDigest() + "\t" + machine.structuralDigest();
    }

    private String snapshot() {
        final CRC32 checksum = new CRC32();
        machine.saveTo(
                (buffer, offset, length) -> {
                    final byte[] record = new byte[length];
                    buffer.getBytes(offset, record);
                    checksum.update(record);
                },
                0);
        return "snapshot\t" + checksum.getValue();
    }

    /**
     * What a message repeats. Version 0.1 took it in several calls, and wrote digests between them.
     */
    private final class Group extends AbstractList<Object> {
        private final List<Object> elements = new ArrayList<>();
        private final Map<Integer, String> digests = new HashMap<>();
        private int taken;

        @Override
        public Object get(final int index) {
            return elements.get(index);
        }

        /** Asked before each element is taken, and after the last. */
        @Override
        public int size() {
            final String expected = digests.remove(taken);
            if (expected != null) {
                assertEquals(expected, digests(), "after " + taken + " elements");
            }
            taken++;
            return elements.size();
        }
    }

    private void apply(final Method command, final Iterator<String> words) throws Exception {
        final Object[] arguments = new Object[command.getParameterCount()];
        for (int i = 0; i < arguments.length; i++) {
            final Parameter parameter = command.getParameters()[i];
            // The simulation starts its terms at the newest level without naming it.
            arguments[i] =
                    "featureLevel".equals(parameter.getName()) && !words.hasNext()
                            ? (Object) level
                            : valueOf(parameter.getType(), words);
        }
        command.invoke(machine, arguments);
    }

    private Object valueOf(final Class<?> type, final Iterator<String> words)
            throws ReflectiveOperationException {
        if (type.isRecord()) {
            final RecordComponent[] components = type.getRecordComponents();
            final Object[] values = new Object[components.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = valueOf(components[i].getType(), words);
            }
            final Constructor<?> constructor =
                    Arrays.stream(type.getDeclaredConstructors())
                            .max(Comparator.comparingInt(Constructor::getParameterCount))
                            .orElseThrow();
            return constructor.newInstance(values);
        }
        if (type == List.class) {
            return group;
        }
        if (!words.hasNext()) {
            return type == String.class ? "" : Array.get(Array.newInstance(type, 1), 0);
        }
        final String word = words.next();
        if (type.isEnum()) {
            return Arrays.stream(type.getEnumConstants())
                    .filter(constant -> ((Enum<?>) constant).name().equals(word))
                    .findFirst()
                    .orElse(null);
        }
        if (type == long.class) {
            return Long.parseLong(word);
        }
        if (type == int.class) {
            return Integer.parseInt(word);
        }
        return type == boolean.class ? (Object) Boolean.parseBoolean(word) : word;
    }

    private static PlacementOutput silent() {
        return (PlacementOutput)
                Proxy.newProxyInstance(
                        PlacementOutput.class.getClassLoader(),
                        new Class<?>[] {PlacementOutput.class},
                        (proxy, method, arguments) -> null);
    }

    private static BufferedReader read(final String resource) throws IOException {
        return new BufferedReader(
                new InputStreamReader(
                        new GZIPInputStream(
                                ReleasedDecisionsTest.class.getResourceAsStream(resource)),
                        StandardCharsets.UTF_8));
    }
}
