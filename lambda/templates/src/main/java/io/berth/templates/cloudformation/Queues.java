package io.berth.templates.cloudformation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.aws.Arn;
import io.berth.document.DocumentException;
import io.berth.document.Documents;
import io.berth.document.Node;
import io.berth.events.BrokerQueue;
import io.berth.events.BrokerQueue.Attribute;
import io.berth.events.QueueArn;
import io.berth.storage.Sha256;
import io.berth.templates.MissingValue;
import io.berth.templates.QueueBroker;
import io.berth.templates.QueueSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Reads {@code AWS::SQS::Queue}. */
final class Queues {
    static final String TYPE = "AWS::SQS::Queue";

    private static final String NAME = "QueueName";
    private static final String FIFO = "FifoQueue";
    private static final String SUFFIX = ".fifo";
    private static final List<String> REFERENCES = List.of("", ".Arn", ".QueueUrl", ".QueueName");
    private static final int MAX_NAME = 80;
    private static final int USUAL_RECEIVES = 10;

    private final Stack stack;
    private final List<Resource> resources = new ArrayList<>();
    private QueueBroker broker;
    private boolean isReferredTo;

    Queues(final Stack stack) {
        this.stack = stack;
        for (final Resource queue : stack.declared(TYPE)) {
            final String obstacle = queue.isLeftOut() ? null : obstacleTo(queue);
            if (obstacle != null) {
                queue.leaveOut(obstacle);
            } else if (!queue.isLeftOut()) {
                resources.add(queue);
                define(queue, "", this::urlOf);
                define(queue, ".QueueUrl", this::urlOf);
                define(queue, ".Arn", name -> stack.arn("sqs", name));
                if (!queue.get(NAME).isPresent()) {
                    define(queue, ".QueueName", name -> name);
                }
            }
        }
    }

    /** Returns why the queue is not created, or null. */
    private String obstacleTo(final Resource queue) {
        for (final String attribute : REFERENCES) {
            if (stack.parameters().given(queue.id() + attribute) != null) {
                return "the parameter %s stands for it: to have it created instead, deploy without that parameter and with --reset-parameters"
                        .formatted(queue.id() + attribute);
            }
        }
        if (!queue.undecidedBy().isEmpty()) {
            return needs(queue.undecidedBy());
        }
        if (broker == null) {
            broker = stack.inputs().brokerOfRegion().apply(stack.region());
        }
        return broker.obstacle();
    }

    private static String needs(final Set<MissingValue> missing) {
        return "it needs " + missing.iterator().next().name() + ", which has no value";
    }

    private void define(
            final Resource queue, final String attribute, final UnaryOperator<String> ofName) {
        stack.references()
                .define(
                        queue.id() + attribute,
                        needs -> {
                            isReferredTo = true;
                            return queue.isLeftOut() ? null : ofName.apply(nameOf(queue, needs));
                        });
    }

    private String urlOf(final String name) {
        return broker.address() + '/' + Arn.ACCOUNT + '/' + name;
    }

    /** Returns the default name while the written one is missing. */
    private String nameOf(final Resource queue, final Set<MissingValue> needs) {
        needs.addAll(queue.get(NAME).peek().missing());
        needs.addAll(queue.get(FIFO).peek().missing());
        final Node written = queue.get(NAME).known();
        final boolean isFifo = queue.get(FIFO).bool(false);
        if (written.isAbsent()) {
            return defaultName(queue.id()) + (isFifo ? SUFFIX : "");
        }
        final String name = written.text().strip();
        if (name.length() > MAX_NAME || !name.matches("[\\w-]+(?:\\.fifo)?")) {
            throw written.mustBe("1 to 80 letters, digits, '-' or '_'");
        }
        if (name.endsWith(SUFFIX) != isFifo && queue.get(FIFO).peek().isKnown()) {
            throw written.error("a QueueName ends in .fifo if, and only if, FifoQueue is true");
        }
        return name;
    }

    /** Tenants may share a broker, and each may have an application with this name. */
    private String defaultName(final String id) {
        final String tenant = stack.inputs().tenant();
        return stack.defaultName(id)
                + (tenant.equals("default")
                        ? ""
                        : '-' + Sha256.of(tenant.getBytes(UTF_8)).substring(0, 8));
    }

    /**
     * Returns the queues, each after its dead-letter queue. It must run after all else that is
     * deployed has been read.
     */
    List<QueueSpec> read() {
        final boolean isRequired = isReferredTo;
        final Map<String, QueueSpec> byName = new LinkedHashMap<>();
        for (final Resource queue : resources) {
            try {
                final QueueSpec spec = read(queue, isRequired);
                final Set<MissingValue> missing = queue.entry().missing();
                if (!isRequired && !missing.isEmpty()) {
                    queue.leaveOut(needs(missing));
                } else if (byName.putIfAbsent(spec.queue().id().name(), spec) != null) {
                    throw queue.entry()
                            .error("another queue is also named " + spec.queue().id().name());
                }
            } catch (final DocumentException invalid) {
                if (isRequired) {
                    throw invalid;
                }
                // The rest of the template works without it.
                queue.leaveOut(invalid.getMessage());
            }
        }
        return ordered(byName);
    }

    /** Queues in a cycle keep some order, and the broker then refuses the first. */
    private static List<QueueSpec> ordered(final Map<String, QueueSpec> byName) {
        final Set<QueueSpec> ordered = new LinkedHashSet<>();
        for (final QueueSpec first : byName.values()) {
            final Set<QueueSpec> chain = new LinkedHashSet<>();
            QueueSpec next = first;
            while (next != null && !ordered.contains(next) && chain.add(next)) {
                next = byName.get(next.queue().redrive().queue());
            }
            final List<QueueSpec> reversed = new ArrayList<>(chain);
            Collections.reverse(reversed);
            ordered.addAll(reversed);
        }
        return List.copyOf(ordered);
    }

    private QueueSpec read(final Resource queue, final boolean isRequired) {
        queue.claim();
        final String name = nameOf(queue, new LinkedHashSet<>());
        final Map<String, String> attributes = new HashMap<>();
        // Brokers differ in their defaults, and all of them have these three.
        List.of(Attribute.VISIBILITY_TIMEOUT, Attribute.DELAY, Attribute.RECEIVE_WAIT)
                .forEach(one -> attributes.put(one.key, one.usual));
        for (final Attribute attribute : Attribute.values()) {
            final Property property = queue.get(attribute.key);
            if (!property.known().isAbsent()) {
                final String value = valueOf(attribute, property);
                if (attribute.isOnlyForFifo() && !name.endsWith(SUFFIX)) {
                    property.leaveOut("it applies only to a FIFO queue", false);
                } else {
                    attributes.put(attribute.key, value);
                }
            }
        }
        for (final String key : List.of("DeletionPolicy", "UpdateReplacePolicy")) {
            if (queue.entry().has(key)) {
                queue.entry().get(key).leaveOut("Berth never deletes a queue unasked", false);
            }
        }
        final BrokerQueue.Redrive redrive = redriveOf(queue.get("RedrivePolicy"), name);
        return new QueueSpec(
                queue.entry().position(),
                queue.entry()
                        .checked(
                                () -> new BrokerQueue(stack.arn("sqs", name), attributes, redrive)),
                urlOf(name),
                isRequired);
    }

    private static String valueOf(final Attribute attribute, final Property property) {
        return switch (attribute) {
            case VISIBILITY_TIMEOUT -> Integer.toString(property.integer(0, 0, 43_200));
            case DELAY -> Integer.toString(property.integer(0, 0, 900));
            case RECEIVE_WAIT -> Integer.toString(property.integer(0, 0, 20));
            case RETENTION -> Integer.toString(property.integer(0, 60, 1_209_600));
            case MESSAGE_SIZE -> Integer.toString(property.integer(0, 1_024, 1 << 20));
            case CONTENT_DEDUPLICATION -> Boolean.toString(property.bool(false));
            case DEDUPLICATION_SCOPE -> property.oneOf("queue", "messageGroup");
            case THROUGHPUT_LIMIT -> property.oneOf("perQueue", "perMessageGroupId");
        };
    }

    private BrokerQueue.Redrive redriveOf(final Property written, final String source) {
        if (!written.isPresent() || written.isUndecided()) {
            return BrokerQueue.Redrive.NONE;
        }
        final Property policy =
                written.peek().node().isScalar()
                        ? new Property(stack, written.key(), parsed(written.known()))
                        : written;
        final Value arn = policy.get("deadLetterTargetArn").use();
        final QueueArn target = QueueArn.parse(Callee.queueArn(stack, arn)).orElseThrow();
        if (arn.isKnown() && target.isFifo() != source.endsWith(SUFFIX)) {
            throw written.error("a queue and its dead-letter queue must both be FIFO, or neither");
        }
        return new BrokerQueue.Redrive(
                target.name(), policy.get("maxReceiveCount").integer(USUAL_RECEIVES, 1, 1_000));
    }

    /** CloudFormation also takes the policy as JSON text. */
    private static Node parsed(final Node text) {
        final Map<String, Node> entries = new LinkedHashMap<>();
        try {
            Documents.parse(Path.of("policy.json"), text.text())
                    .entries()
                    .forEach((key, value) -> entries.put(key, value.at(text.position())));
        } catch (final DocumentException ex) {
            throw text.mustBe("a map with deadLetterTargetArn and maxReceiveCount");
        }
        return Node.map(text.position(), entries);
    }
}
