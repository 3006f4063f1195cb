package io.berth.templates.cloudformation;

import io.berth.aws.Arn;
import io.berth.document.DocumentException;
import io.berth.document.Node;
import io.berth.routes.Site;
import io.berth.templates.Application;
import io.berth.templates.CodeSpec;
import io.berth.templates.FunctionSpec;
import io.berth.templates.Inputs;
import io.berth.templates.LayerSpec;
import io.berth.templates.MissingValue;
import io.berth.templates.Omission;
import io.berth.templates.QueueSpec;
import io.berth.text.Spelling;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Evaluates a CloudFormation template, which may use SAM's resource types.
 *
 * <p>The reader of another format translates its file into such a template, with the lines of the
 * original, and adds its own omissions to the result. It passes intrinsic functions through, and
 * names the resources as references expect them. For example, a Serverless file becomes {@code
 * AWS::Serverless::Function} resources such as {@code HelloLambdaFunction}, whose events refer to
 * an {@code AWS::Serverless::Api} named {@code ApiGatewayRestApi}, next to the file's own {@code
 * resources}. An authorizer or a key under {@code Auth} that this reader does not know closes its
 * routes and is reported, and so is a property or an event type that it does not know.
 */
public final class StackReader {
    /**
     * The key with which another reader declares what a parameter without a value means in a
     * function's variable.
     */
    public static final String IN_VARIABLE = "Berth::InVariable";

    /** The start of the type of a parameter whose value is in Systems Manager. */
    public static final String STORED_PARAMETER = "AWS::SSM::Parameter::Value";

    public static final int MAX_RESOURCES = 2_000;

    private static final List<String> SECTIONS =
            List.of(
                    "AWSTemplateFormatVersion",
                    "Description",
                    "Metadata",
                    "Transform",
                    "Parameters",
                    "Rules",
                    "Mappings",
                    "Conditions",
                    "Globals",
                    "Resources",
                    "Outputs",
                    "Hooks");
    private static final List<String> EVENTS =
            List.of("Api", "HttpApi", "Schedule", "ScheduleV2", "SQS", "SelfManagedKafka");
    private static final String KNOWN_MACROS =
            "AWS::(?:Serverless-|LanguageExtensions|SecretsManager-|CodeStar|CodeDeploy).*";

    private StackReader() {}

    /**
     * Returns what a template asks for. Paths are relative to the file of the node that has them.
     *
     * @param inputs must have a name. A parameter that the template does not use is reported.
     * @param code the code of functions and layers by logical ID, which then need not name any.
     */
    public static Application read(
            final Node template, final Inputs inputs, final Map<String, CodeSpec> code) {
        final List<Omission> omissions = checkSections(template);
        final Stack stack = new Stack(template, inputs);
        final CodeSources sources = new CodeSources(stack, code);
        // The constructors define what references mean, so all of them run before anything is read.
        final Queues queues = new Queues(stack);
        final Functions functions = new Functions(stack);
        final Layers layers = new Layers(stack, sources);
        final Attachments attachments = new Attachments(stack, functions);
        final Schedules schedules = new Schedules(stack);
        final SourceMappings mappings = new SourceMappings(stack);
        final List<SamEvent> events = SamEvent.all(stack, functions);
        final Apis apis = new Apis(stack, events.stream().filter(SamEvent::isRoute).toList());

        // Functions are read last, because their variables may refer to an API that is left out.
        final Map<String, Resource> deployed = functions.deployable();
        final List<Site> sites = apis.read();
        final List<LayerSpec> layerSpecs = layers.read();

        attachments.read(deployed);
        events.stream()
                .filter(event -> !event.isRoute())
                .forEach(event -> readEvent(event, schedules, mappings));
        schedules.readResources();
        mappings.readResources();
        final List<FunctionSpec> functionSpecs =
                deployed.values().stream()
                        .map(function -> functions.read(function, sources, layers, attachments))
                        .toList();
        final List<QueueSpec> queueSpecs = queues.read();

        final Set<MissingValue> needs = new LinkedHashSet<>();
        stack.report(omissions, needs);
        final Map<String, String> outputs = outputs(stack, template.get("Outputs"), omissions);
        Rules.check(stack, template.get("Rules"), omissions);
        omissions.addAll(stack.parameters().unused());
        checkRegion(template, stack.region(), omissions);
        final Map<String, MissingValue> missing = new LinkedHashMap<>();
        needs.forEach(one -> missing.putIfAbsent(one.name(), one));
        return new Application(
                inputs.name(),
                functionSpecs,
                layerSpecs,
                sites,
                schedules.all(),
                mappings.all(),
                queueSpecs,
                outputs,
                List.copyOf(omissions),
                List.copyOf(missing.values()),
                stack.files().all(),
                null);
    }

    /** A mistyped section is refused, as by CloudFormation, because it could hold a protection. */
    private static List<Omission> checkSections(final Node template) {
        if (!template.has("Resources")) {
            throw template.error(
                    "this is not a SAM or CloudFormation template: it has no Resources, nor the 'service' of a Serverless file");
        }
        final List<Omission> omissions = new ArrayList<>();
        template.entries()
                .forEach(
                        (name, section) -> {
                            if (!SECTIONS.contains(name)) {
                                throw section.error(
                                        "a template has no section "
                                                + name
                                                + ": check its spelling and its indentation");
                            }
                            if (name.equals("Hooks")) {
                                omissions.add(
                                        new Omission(
                                                section.position(),
                                                name,
                                                "Berth does not run these checks",
                                                false));
                            }
                        });
        final Node macros = template.get("Transform");
        for (final Node macro :
                macros.isList() || macros.isAbsent() ? macros.items() : List.of(macros)) {
            final String name = (macro.isMap() ? macro.get("Name") : macro).text();
            if (!name.matches(KNOWN_MACROS)) {
                throw Stack.macroError(macro, name);
            }
        }
        return omissions;
    }

    private static void checkRegion(
            final Node template, final String region, final List<Omission> omissions) {
        if (!Arn.isRegion(region)) {
            omissions.add(
                    Omission.stopping(
                            template.position(),
                            "the region",
                            "'%s' is not the name of a region, so the functions get %s: give a name such as eu-west-1 with --region"
                                    .formatted(region, Arn.DEFAULT_REGION)));
        }
    }

    private static void readEvent(
            final SamEvent event, final Schedules schedules, final SourceMappings mappings) {
        if (!event.callee().exists()) {
            event.entry().leaveOut(event.callee().obstacle(), true);
            return;
        }
        switch (event.type()) {
            case "Schedule", "ScheduleV2" -> schedules.readEvent(event);
            case "SQS", "SelfManagedKafka" -> mappings.readEvent(event);
            default ->
                    event.entry()
                            .leaveOut(
                                    "the function loses this trigger, because Berth's only sources of events are HTTP routes, schedules, SQS and self-managed Kafka"
                                            + Spelling.nearest(event.type(), EVENTS, 1)
                                                    .map(
                                                            near ->
                                                                    ": check its spelling, which resembles "
                                                                            + near)
                                                    .orElse(""),
                                    true);
        }
    }

    /** Returns the outputs that have a value. The others do not stop a deployment. */
    private static Map<String, String> outputs(
            final Stack stack, final Node section, final List<Omission> omissions) {
        final Map<String, String> outputs = new LinkedHashMap<>();
        section.entries()
                .forEach(
                        (name, output) -> {
                            final String subject = "Outputs." + name;
                            try {
                                final Conditions.Truth condition =
                                        stack.conditions().attachedTo(output);
                                if (condition.isKnown() && !condition.holds()) {
                                    return;
                                }
                                final Value value =
                                        condition.isKnown()
                                                ? new Property(stack, subject, output.get("Value"))
                                                        .use()
                                                : new Value(output, condition.missing());
                                if (value.isKnown()) {
                                    outputs.put(name, value.node().text());
                                } else {
                                    omissions.add(
                                            new Omission(
                                                    output.position(),
                                                    subject,
                                                    "it needs "
                                                            + value.missing()
                                                                    .iterator()
                                                                    .next()
                                                                    .name()
                                                            + ", which has no value",
                                                    false));
                                }
                            } catch (final DocumentException ex) {
                                omissions.add(
                                        new Omission(
                                                output.position(),
                                                subject,
                                                ex.getMessage(),
                                                false));
                            }
                        });
        return Collections.unmodifiableMap(outputs);
    }
}
