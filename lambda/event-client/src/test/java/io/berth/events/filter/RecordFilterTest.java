package io.berth.events.filter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.event.ruler.Machine;

/** The JSON in this class has single quotes. */
@Timeout(60)
class RecordFilterTest {
    private static final String[] SCALARS =
            "'' 'a' 'A' 'ab' 'aba' 'bAB' 'a*' '5' 'null' '\u00e9' '10.0.0.7' '10.0.1.7' '2001:db8::1' 5 5.0 -1 0 7.5 1e2 true false null"
                    .split(" ");
    private static final String[] OPERATORS =
            """
        {'prefix':'a'} {'prefix':''} {'suffix':'b'} {'exactly':'a'} {'equals-ignore-case':'AB'} {'equals-ignore-case':'\u00c9'}
        {'prefix':{'equals-ignore-case':'ba'}} {'suffix':{'equals-ignore-case':'ab'}} {'exists':true} {'exists':false}
        {'wildcard':'*'} {'wildcard':'a*a'} {'wildcard':'*b*'} {'wildcard':'a\\\\*'} {'wildcard':'a*b*ba'}
        {'numeric':['=',5]} {'numeric':['<',0]} {'numeric':['>',0,'<=',7.5]} {'numeric':['>=',5,'<',100]}
        {'anything-but':'a'} {'anything-but':['ab','5']} {'anything-but':5} {'anything-but':[0,100]}
        {'anything-but':{'prefix':'a'}} {'anything-but':{'suffix':['a','B']}} {'anything-but':{'wildcard':'*b*'}}
        {'anything-but':{'equals-ignore-case':['a','bab']}} {'cidr':'10.0.0.0/24'} {'cidr':'2001:db8::/32'}
        """
                    .split("\\s+");

    private final long seed = Long.getLong("seed", 1);
    private final Random random = new Random(seed);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
        {'a':[1]}                | {'a':1}          | true  | true
        {'a':[1]}                | {'a':2}          | false | false
        {'a':[1]}                | text             | false | true
        {'a':[1]}                | {'a':1} and more | false | true
        {'a':[1]}                | {'a':[1          | false | true
        {'a':[{'exists':false}]} | text             | false | true
        {'a.b':[1]}              | {'a':{'b':1}}    | true  | true
        {'a':{'b':[1],'c':[2]}}  | {'a.b':1,'a.c':2} | true | true
        ['text']                 | text             | true  | true
        ['text']                 | other            | false | false
        ['text']                 | \u00ff           | false | true
        [{'prefix':'{'}]         | {'a':1}          | false | true
        """)
    void shouldDropDataOfAnotherFormatForSqsAndPassItForKafka(
            final String pattern, final String data, final boolean sqs, final boolean kafka) {
        assertEquals(sqs, passes(pattern, data));
        for (final String field : List.of("key", "value")) {
            final byte[] record =
                    Json.bytes(Map.of(field, json(data).getBytes(ISO_8859_1), "partition", 0));
            assertEquals(
                    kafka,
                    filter("{'%s':%s,'partition':[0]}".formatted(field, pattern)).passes(record));
            assertFalse(
                    filter("{'%s':%s,'partition':[1]}".formatted(field, pattern)).passes(record));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "simple string",
                "{}",
                "{'eventSource':'aws:sqs'}",
                "{'eventSource':[]}",
                "{'a':[1]} x",
                "{'a':[[1]]}",
                "{'a':[{'prefx':'a'}]}",
                "{'a':[{'numeric':['>',5,'<',1]}]}",
                "{'a':[{'numeric':['>','5']}]}",
                "{'a':[{'anything-but':['a',1]}]}",
                "{'a':[{'wildcard':'a**'}]}",
                "{'a':[{'cidr':'10.0.0.0/33'}]}",
                "{'$or':[{'a':[1]}]}"
            })
    void shouldRefuseAnInvalidPattern(final String pattern) {
        final String message =
                assertThrows(IllegalArgumentException.class, () -> filter(pattern)).getMessage();
        assertTrue(message.matches("Invalid filter pattern definition. In pattern 1, .+"), message);
    }

    @Test
    void shouldCompareEachValueAsTheLibraryOfAwsDoes() throws Exception {
        for (final String[] items : List.of(SCALARS, OPERATORS)) {
            for (final String item : items) {
                final String pattern = "{'a':[" + item + "]}";
                final Machine ruler = ruler(pattern);
                for (final String value : SCALARS) {
                    final String body = "{'a':" + value + "}";
                    assertEquals(
                            matches(ruler, body), passes(pattern, body), pattern + " on " + body);
                }
            }
        }
    }

    @Test
    void shouldMatchRandomPatternsAsTheLibraryOfAwsDoes() throws Exception {
        for (int i = 0; i < Integer.getInteger("patterns", 300); i++) {
            final String pattern = pattern(2);
            final Machine ruler = ruler(pattern);
            for (int k = 0; k < 20; k++) {
                final String body = object(2);
                final boolean expected = matches(ruler, body);
                // In arrays of objects, the library's test for absence depends on the alphabetical
                // order of the fields.
                if (expected || !pattern.contains("'exists':false") || !body.contains("[{")) {
                    assertEquals(
                            expected,
                            passes(pattern, body),
                            "seed " + seed + ": " + pattern + " on " + body);
                }
            }
        }
    }

    @Test
    void shouldRefuseOrApplyAnyDamagedPatternAndFilterAnyDamagedBody() {
        for (int i = 0; i < 2_000; i++) {
            passes(pattern(1), damaged(object(1)));
            try {
                passes(damaged(pattern(1)), object(1));
            } catch (final IllegalArgumentException refusal) {
                assertTrue(refusal.getMessage().startsWith("Invalid filter"), "seed " + seed);
            }
        }
    }

    @Test
    void shouldDecidePatternsWithExponentiallyManyCombinations() {
        assertFalse(
                passes(
                        "{"
                                + join(80, i -> "'a" + i + "':{'$or':[{'x':[1]},{'y':[1]}]}")
                                + ",'z':[1]}",
                        "{" + join(80, i -> "'a" + i + "':{'x':[1,1],'y':1}") + "}"));
    }

    @Test
    void shouldPassOnlyARecordThatIsTooCostlyToFilter() {
        final String many = "{'a':[" + "0,".repeat(200_000) + "0]}";
        assertTrue(passes("{'a':[1]}", many));
        assertFalse(passes("{'b':[1]}", many));
        assertTrue(passes("[{'wildcard':'*" + "a".repeat(4_000) + "b*'}]", "a".repeat(1 << 20)));
        assertFalse(passes("[{'wildcard':'*error*'}]", "a".repeat(1 << 20)));
        assertTrue(passes("{'a':[1]}", "[".repeat(100_000)));
        assertFalse(passes("{'a':[{'numeric':['<',1e-999999999]}]}", "{'a':1e999999999}"));
        assertThrows(
                IllegalArgumentException.class, () -> filter("{'" + ".".repeat(4_000) + "':[1]}"));
    }

    private String pattern(final int depth) {
        final IntFunction<String> field =
                i ->
                        "'f"
                                + i
                                + "':"
                                + (depth > 0 && random.nextBoolean() ? pattern(depth - 1) : list());
        return random.nextInt(3) == 0
                ? "{'$or':[{" + field.apply(0) + "},{" + field.apply(1) + "}]}"
                : "{" + join(1 + random.nextInt(2), field) + "}";
    }

    /**
     * A wildcard stands alone, because in the library it can match together with an item although
     * neither matches by itself.
     */
    private String list() {
        final String first = pick(random.nextInt(4) == 0 ? SCALARS : OPERATORS);
        final String both = first + ',' + pick(OPERATORS);
        return '[' + (random.nextBoolean() || both.contains("wildcard") ? first : both) + ']';
    }

    private String object(final int depth) {
        return "{"
                + join(
                        1 + random.nextInt(3),
                        i ->
                                "'f"
                                        + i
                                        + "':"
                                        + switch (random.nextInt(depth > 0 ? 4 : 2)) {
                                            case 0 -> pick(SCALARS);
                                            case 1 ->
                                                    "["
                                                            + join(
                                                                    random.nextInt(5),
                                                                    any -> pick(SCALARS))
                                                            + "]";
                                            case 2 -> object(depth - 1);
                                            default ->
                                                    "[" + join(3, any -> object(depth - 1)) + "]";
                                        })
                + "}";
    }

    private String damaged(final String text) {
        final int at = random.nextInt(text.length());
        return text.substring(0, at)
                + pick(new String[] {"", "'", "[", "}", ".", "*", "9", "\\\\"})
                + text.substring(Math.min(text.length(), at + random.nextInt(5)));
    }

    private String pick(final String[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static String join(final int count, final IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
    }

    private static Machine ruler(final String pattern) throws Exception {
        final Machine machine = Machine.builder().build();
        machine.addRule("rule", json(pattern));
        return machine;
    }

    private static boolean matches(final Machine ruler, final String body) throws Exception {
        return !ruler.rulesForJSONEvent(json(body)).isEmpty();
    }

    private static boolean passes(final String pattern, final String body) {
        return filter("{'body':" + pattern + "}").passes(Json.bytes(Map.of("body", json(body))));
    }

    private static RecordFilter filter(final String pattern) {
        return new RecordFilter(List.of(json(pattern)));
    }

    private static String json(final String text) {
        return text.replace('\'', '"');
    }
}
