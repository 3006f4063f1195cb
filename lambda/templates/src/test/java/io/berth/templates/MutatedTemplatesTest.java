package io.berth.templates;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.document.DocumentException;
import io.berth.document.Documents;
import io.berth.document.Node;
import io.berth.templates.cloudformation.StackReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages valid templates. The only fault that may result is a {@link DocumentException}. */
class MutatedTemplatesTest {
    private static final int ROUNDS = Integer.getInteger("berth.templates.rounds", 600);
    private static final long SEED = Long.getLong("berth.templates.seed", 34);
    private static final String ODD_VALUES =
            """
            [null, '', ' ', -1, 99999999999, 1.5, true, [], {}, [[]], [null], {a: b}, "a\\nb", "\\0", '${', /, '{x+}/y',
             'arn:aws:sqs:', !Ref Nothing, !Ref 'AWS::NoValue', !GetAtt Jobs.Other, !GetAtt [], !ImportValue x,
             [!ImportValue y], !If [], !Sub [], !Sub '${}', !Join [], '{{resolve:x}}', {'Fn::Transform': {}},
             {'Fn::Transform': {Name: 'AWS::Include', Parameters: {Location: sam.yaml}}},
             {'Fn::Transform': {Name: 'AWS::Include', Parameters: {Location: none.yaml}}}]
            """;

    private final Random random = new Random(SEED);

    @ParameterizedTest
    @ValueSource(strings = {"sam.yaml", "Store.template.json"})
    void shouldReadOrRefuseChangedValues(final String name) {
        final Node original = Documents.load(Plans.resource(name));
        final List<Node> own = new ArrayList<>();
        collect(original, own);
        final List<Node> odd = Documents.parse(Plans.resource("odd.yaml"), ODD_VALUES).items();
        int plans = 0;
        for (int round = 0; round < ROUNDS; round++) {
            final Node once = replace(original, pick(own), pick(random.nextBoolean() ? odd : own));
            final Node twice = random.nextBoolean() ? once : replace(once, pick(own), pick(odd));
            plans += isPlanned(() -> twice, twice::toString) ? 1 : 0;
        }
        assertTrue(plans > ROUNDS / 10 && plans < ROUNDS, plans + " plans");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sam.yaml", "Store.template.json"})
    void shouldReadOrRefuseChangedText(final String name) {
        final String original = Documents.text(Plans.resource(name));
        final String characters = "\n\t :-?[]{},&*!|>'\"%@#\\<u\u0085\uD83D";
        int plans = 0;
        for (int round = 0; round < ROUNDS; round++) {
            final int at = random.nextInt(original.length());
            final String text =
                    original.substring(0, at)
                            + characters.charAt(random.nextInt(characters.length()))
                            + original.substring(
                                    Math.min(
                                            at + random.nextInt(3) * random.nextInt(20),
                                            original.length()));
            plans +=
                    isPlanned(() -> Documents.parse(Plans.resource(name), text), () -> text)
                            ? 1
                            : 0;
        }
        assertTrue(plans > 0 && plans < ROUNDS, plans + " plans");
    }

    private static boolean isPlanned(final Supplier<Node> template, final Supplier<String> text) {
        try {
            StackReader.read(template.get(), Plans.inputs("shop"), Map.of());
            return true;
        } catch (final DocumentException ex) {
            assertTrue(
                    ex.getMessage().matches("[^\n]+\\.(yaml|json)(:\\d+)?: [^\n]+"),
                    ex.getMessage());
            return false;
        } catch (final RuntimeException ex) {
            throw new AssertionError("seed " + SEED + ": " + text.get(), ex);
        }
    }

    private Node pick(final List<Node> nodes) {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private static void collect(final Node node, final List<Node> all) {
        all.add(node);
        if (!node.isScalar()) {
            (node.isList() ? node.items() : node.entries().values())
                    .forEach(child -> collect(child, all));
        }
    }

    /** Replaces the nodes that have the line and the value of {@code old}. */
    private static Node replace(final Node node, final Node old, final Node replacement) {
        if (node.position().equals(old.position()) && node.toString().equals(old.toString())) {
            return replacement;
        }
        if (node.isList()) {
            return Node.list(
                    node.position(),
                    node.items().stream().map(item -> replace(item, old, replacement)).toList());
        }
        if (!node.isMap()) {
            return node;
        }
        final Map<String, Node> entries = new LinkedHashMap<>(node.entries());
        entries.replaceAll((key, value) -> replace(value, old, replacement));
        return Node.map(node.position(), entries);
    }
}
