package io.berth.templates.cloudformation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.aws.Arn;
import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.templates.MissingValue;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Gives the values of {@code Ref} and {@code Fn::GetAtt}, or asks for them. */
final class References {

    /** The property that a reference returns unchanged, by type and attribute. */
    private static final Map<String, String> WRITTEN =
            Map.ofEntries(
                    Map.entry("AWS::DynamoDB::Table", "TableName"),
                    Map.entry("AWS::DynamoDB::GlobalTable", "TableName"),
                    Map.entry("AWS::Serverless::SimpleTable", "TableName"),
                    Map.entry("AWS::S3::Bucket", "BucketName"),
                    Map.entry("AWS::Kinesis::Stream", "Name"),
                    Map.entry("AWS::KinesisFirehose::DeliveryStream", "DeliveryStreamName"),
                    Map.entry("AWS::Events::EventBus", "Name"),
                    Map.entry("AWS::Events::EventBus.Name", "Name"),
                    Map.entry("AWS::SSM::Parameter", "Name"),
                    Map.entry("AWS::SSM::Parameter.Value", "Value"),
                    Map.entry("AWS::Logs::LogGroup", "LogGroupName"),
                    Map.entry("AWS::SQS::Queue.QueueName", "QueueName"),
                    Map.entry("AWS::SNS::Topic.TopicName", "TopicName"));

    /** A value of something that Berth deploys. */
    interface Definition {
        /** Returns the value, or null if its resource is left out. */
        String value(Set<MissingValue> needs);
    }

    private final Stack stack;
    private final Map<String, Definition> definitions = new HashMap<>();
    private final Set<String> inProgress = new LinkedHashSet<>();

    References(final Stack stack) {
        this.stack = stack;
    }

    /** Defines {@code ID} or {@code ID.ATTRIBUTE}. */
    void define(final String name, final Definition definition) {
        definitions.putIfAbsent(name, definition);
    }

    /** Returns the value of a parameter, {@code ID} or {@code ID.ATTRIBUTE}. */
    Node value(final Node at, final String name, final Set<MissingValue> needs) {
        if (name.startsWith("AWS::")) {
            return pseudoParameter(at, name);
        }
        if (stack.parameters().declares(name)) {
            return stack.parameters().value(name, needs);
        }
        if (!inProgress.add(name)) {
            throw at.error(
                    "the references form a cycle: " + String.join(", ", inProgress) + ", " + name);
        }
        try {
            final Definition definition = definitions.get(name);
            final String value = definition == null ? null : definition.value(needs);
            return value == null ? ofLeftOut(at, name, needs) : Node.text(at.position(), value);
        } finally {
            inProgress.remove(name);
        }
    }

    private Node pseudoParameter(final Node at, final String name) {
        final Position position = at.position();
        return switch (name) {
            case "AWS::NoValue" -> Node.absent(position);
            case "AWS::NotificationARNs" -> Node.list(position, List.of());
            case "AWS::AccountId" -> Node.text(position, Arn.ACCOUNT);
            case "AWS::Partition" -> Node.text(position, "aws");
            case "AWS::Region" -> Node.text(position, stack.region());
            case "AWS::StackName" -> Node.text(position, stack.name());
            case "AWS::URLSuffix" -> Node.text(position, "amazonaws.com");
            case "AWS::StackId" -> {
                final UUID id = UUID.nameUUIDFromBytes(stack.name().getBytes(UTF_8));
                yield Node.text(
                        position, stack.arn("cloudformation", "stack/" + stack.name() + '/' + id));
            }
            default -> throw at.error("there is no pseudo parameter " + name);
        };
    }

    private Node ofLeftOut(final Node at, final String name, final Set<MissingValue> needs) {
        final String given = stack.parameters().given(name);
        if (given != null) {
            return Node.text(at.position(), given);
        }
        final Resource resource = stack.ownerOf(name);
        if (resource == null) {
            throw at.error(
                    "the template has no parameter or resource %s: check its spelling"
                            .formatted(name.split("\\.", 2)[0]));
        }
        if (!resource.undecidedBy().isEmpty()) {
            needs.addAll(resource.undecidedBy());
            return Node.text(at.position(), '<' + name + '>');
        }
        final String suffix = name.substring(resource.id().length());
        final String property = WRITTEN.get(resource.type() + suffix);
        if (property != null) {
            final Value written = resource.get(property).peek();
            if (written.isKnown() && written.node().isScalar()) {
                return written.node();
            }
        }
        final String description =
                "%s of %s (%s), which is left out%s"
                        .formatted(
                                describe(resource.type(), suffix),
                                resource.id(),
                                resource.type(),
                                // A terminal asks for the value before the plan gives the remedy.
                                resource.type().equals(Queues.TYPE)
                                        ? resource.entry()
                                                .whyLeftOut()
                                                .map(why -> " (" + why + ')')
                                                .orElse("")
                                        : "");
        return stack.parameters().ask(at, name, description, needs);
    }

    private static String describe(final String type, final String suffix) {
        if (!suffix.isEmpty()) {
            if (type.equals("AWS::SQS::Queue") && suffix.equals(".Arn")) {
                return "the ARN (arn:aws:sqs:REGION:" + Arn.ACCOUNT + ":NAME)";
            }
            return suffix.endsWith(".Arn") ? "the ARN" : "the " + suffix.replaceFirst("^\\.", "");
        }
        if (WRITTEN.containsKey(type) || type.endsWith("::Function")) {
            return "the name";
        }
        return switch (type) {
            case "AWS::SQS::Queue" -> "the URL";
            case "AWS::SNS::Topic", "AWS::SecretsManager::Secret" -> "the ARN";
            default -> "the value for Ref";
        };
    }
}
