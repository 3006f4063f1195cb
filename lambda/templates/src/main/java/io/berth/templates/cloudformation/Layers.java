package io.berth.templates.cloudformation;

import io.berth.aws.Arn;
import io.berth.templates.LayerSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the template's layers, and the lists of layers that functions have. */
final class Layers {
    private static final String NONE = "none";
    private static final Pattern VERSION =
            Pattern.compile(
                    "(?:arn:[\\w-]+:lambda:[\\w-]*:(\\d+):layer:)?([\\w-]{1,140})(:\\d{1,9})");

    private final Stack stack;
    private final CodeSources code;
    private final List<Resource> resources;
    private final Map<String, String> namesByArn = new HashMap<>();

    Layers(final Stack stack, final CodeSources code) {
        this.stack = stack;
        this.code = code;
        resources = stack.all("AWS::Serverless::LayerVersion", "AWS::Lambda::LayerVersion");
        for (final Resource layer : resources) {
            final References.Definition arn = needs -> arnOf(nameOf(layer));
            stack.references().define(layer.id(), arn);
            stack.references().define(layer.id() + ".LayerVersionArn", arn);
        }
    }

    private String nameOf(final Resource layer) {
        return layer.get("LayerName").known().text(stack.defaultName(layer.id()));
    }

    /** The ARN has no version, because only the deployment knows it. */
    private String arnOf(final String name) {
        return stack.arn("lambda", "layer:" + name);
    }

    List<LayerSpec> read() {
        final List<LayerSpec> layers = new ArrayList<>();
        for (final Resource layer : resources) {
            layer.claim();
            final String name = nameOf(layer);
            if (!name.matches("[\\w-]{1,140}")) {
                throw layer.get("LayerName").known().mustBe("1 to 140 letters, digits, '-' or '_'");
            }
            if (namesByArn.put(arnOf(name), name) != null) {
                throw layer.entry().error("another layer is also named " + name + ": rename one");
            }
            final boolean isRetained = DeletionPolicies.of(layer.get("RetentionPolicy"));
            layers.add(
                    new LayerSpec(
                            layer.entry().position(),
                            name,
                            code.of(layer, layer.get(layer.isSam() ? "ContentUri" : "Content")),
                            layer.get("Description").text(""),
                            layer.get("CompatibleRuntimes").texts(),
                            DeletionPolicies.of(layer) || isRetained));
        }
        return layers;
    }

    /** Returns a function's layers, after {@link #read}. */
    List<String> listedIn(final Property list) {
        final List<String> names = new ArrayList<>();
        for (final Property item : list.items()) {
            final String arn = item.known().text(NONE).strip();
            final String name =
                    namesByArn.containsKey(arn) ? namesByArn.get(arn) : existing(item, arn);
            if (name != null && !names.contains(name)) {
                names.add(name);
            }
        }
        return names;
    }

    /** Returns {@code NAME:VERSION}, or null for no layer. One that is only in AWS is asked for. */
    private static String existing(final Property item, final String text) {
        if (text.isEmpty() || text.equals(NONE)) {
            return null;
        }
        final Matcher layer = VERSION.matcher(text);
        if (!layer.matches()) {
            throw item.error(
                    "a layer must be an ARN with a version, or NAME:VERSION, not '" + text + "'");
        }
        if (layer.group(1) == null || layer.group(1).equals(Arn.ACCOUNT)) {
            return layer.group(2) + layer.group(3);
        }
        final Value copy =
                item.askInstead(
                        "Layer." + layer.group(2),
                        "NAME:VERSION of a layer in the cluster that replaces this layer of AWS, or 'none'");
        final String replacement = copy.node().text().strip();
        return copy.isKnown()
                ? existing(item, replacement.replaceFirst("^arn:.*:layer:", ""))
                : null;
    }
}
