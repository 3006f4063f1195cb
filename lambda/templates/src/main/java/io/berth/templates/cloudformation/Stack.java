package io.berth.templates.cloudformation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.aws.Arn;
import io.berth.document.DocumentException;
import io.berth.document.Node;
import io.berth.events.Target;
import io.berth.storage.Sha256;
import io.berth.templates.Inputs;
import io.berth.templates.MissingValue;
import io.berth.templates.Omission;
import io.berth.templates.document.UnknownKeys;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** One template while it is read: its resources, and the means to evaluate them. */
final class Stack {
    private static final int MAX_NAME = 64;
    private static final int HASH_DIGITS = 8;
    private static final int RESOURCES_PER_STEP = 10;

    private final Node template;
    private final Inputs inputs;
    private final Budget budget = new Budget();
    private final UnknownKeys unknownKeys = new UnknownKeys();
    private final Parameters parameters;
    private final TemplateFiles files;
    private final Conditions conditions;
    private final Evaluator evaluator;
    private final References references = new References(this);
    private final Globals globals;
    private final Map<String, Resource> resources = new LinkedHashMap<>();
    private final Map<String, Resource> leftOutFunctions = new HashMap<>();
    private final Set<MissingValue> needs = new LinkedHashSet<>();

    private UnaryOperator<String> rewriting = UnaryOperator.identity();

    Stack(final Node template, final Inputs inputs) {
        this.template = template;
        this.inputs = inputs;
        parameters = new Parameters(template.get("Parameters"), inputs.parameters());
        files = new TemplateFiles(template, parameters);
        conditions = new Conditions(this, template.get("Conditions"));
        evaluator = new Evaluator(this, template.get("Mappings"));
        globals = new Globals(template.get("Globals"), budget);
        final Node written = selected(template.get("Resources"));
        if (written.entries().size() > StackReader.MAX_RESOURCES) {
            throw written.error(
                    "a template has at most " + StackReader.MAX_RESOURCES + " resources");
        }
        written.entries().forEach((id, resource) -> add(id, selected(resource)));
    }

    static DocumentException macroError(final Node at, final String macro) {
        return at.error(
                "Berth cannot run the macro %s: deploy the template that it produces"
                        .formatted(macro));
    }

    private Node selected(final Node node) {
        final Value value = evaluator.select(node);
        needs.addAll(value.missing());
        return value.node();
    }

    /** Adds a resource, which SAM may also imply. */
    Resource add(final String id, final Node written) {
        if (id.startsWith("Fn::ForEach")) {
            throw written.error("Berth cannot expand Fn::ForEach: write the resources out");
        }
        if (!id.matches("[\\w-]{1,255}")) {
            throw written.error("a logical ID must have 1 to 255 letters and digits");
        }
        final Resource resource = new Resource(this, id, globals.applyTo(written));
        resources.put(id, resource);
        return resource;
    }

    /** Returns the resources of these types whose conditions hold, in the order of the file. */
    List<Resource> all(final String... types) {
        final List<String> wanted = List.of(types);
        return resources.values().stream()
                .filter(one -> wanted.contains(one.type()) && one.exists())
                .toList();
    }

    /**
     * Returns the resources of a type, without asking for the values that their conditions lack.
     */
    List<Resource> declared(final String type) {
        return resources.values().stream().filter(one -> one.type().equals(type)).toList();
    }

    /** Returns the resource with this logical ID, or null. */
    Resource resource(final String id) {
        return resources.get(id);
    }

    /**
     * Returns the resource of {@code ID} or {@code ID.ATTRIBUTE}, or null. A resource that SAM
     * generates, such as {@code HelloRole}, belongs to the one that it is generated for.
     */
    Resource ownerOf(final String name) {
        final String id = name.split("\\.", 2)[0];
        if (resources.containsKey(id) || parameters.declares(id)) {
            return resources.get(id);
        }
        if (!id.matches(".{1,255}(?:Role|Url|Stage|UsagePlan|ApiKey|Queue|Topic|Alias.*)")) {
            return null;
        }
        budget.spend(template, resources.size() / RESOURCES_PER_STEP);
        return resources.values().stream()
                .filter(one -> one.isSam() && id.startsWith(one.id()))
                .max(Comparator.comparing(one -> one.id().length()))
                .orElse(null);
    }

    /** Returns the name of something that the template does not name. */
    String defaultName(final String id) {
        final String name = (name() + '-' + id).replaceAll("[^\\w-]", "-");
        if (name.length() <= MAX_NAME) {
            return name;
        }
        return name.substring(0, MAX_NAME - HASH_DIGITS - 1)
                + '-'
                + Sha256.of(name.getBytes(UTF_8)).substring(0, HASH_DIGITS);
    }

    String arn(final String service, final String resource) {
        return Arn.of(service, region(), resource);
    }

    /** Sets what happens to each text that is used, after it has been evaluated. */
    void rewriteTextWith(final UnaryOperator<String> other) {
        rewriting = other;
    }

    Node rewritten(final Node node) {
        if (!node.isScalar() || node.isLiteral()) {
            return node;
        }
        return budget.nested(
                node,
                () -> Node.text(node.position(), rewriting.apply(node.text())).inPlaceOf(node));
    }

    String name() {
        return inputs.name();
    }

    String region() {
        return inputs.region() == null ? Target.DEFAULT_REGION : inputs.region();
    }

    /** Returns the functions that cannot run, by their written names, which ARNs may spell out. */
    Map<String, Resource> leftOutFunctions() {
        return leftOutFunctions;
    }

    Inputs inputs() {
        return inputs;
    }

    Budget budget() {
        return budget;
    }

    UnknownKeys unknownKeys() {
        return unknownKeys;
    }

    Parameters parameters() {
        return parameters;
    }

    TemplateFiles files() {
        return files;
    }

    Conditions conditions() {
        return conditions;
    }

    Evaluator evaluator() {
        return evaluator;
    }

    References references() {
        return references;
    }

    void report(final List<Omission> omissions, final Set<MissingValue> allNeeds) {
        allNeeds.addAll(needs);
        resources.values().forEach(resource -> resource.report(omissions, allNeeds));
    }
}
