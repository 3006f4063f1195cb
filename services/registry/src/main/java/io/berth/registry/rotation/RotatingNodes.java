package io.berth.registry.rotation;

import io.berth.authority.MasterKeyFile;
import io.berth.authority.RotationPhase;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.EventStoreAddress;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.member.NodeCertificate;
import io.berth.registry.rotation.RotationMessages.KeyStatus;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Moves the master key of all nodes through the phases, one node at a time. It keeps no state that
 * a crash could lose.
 */
final class RotatingNodes {
    private static final int RESPONSE_MS = 5_000;

    private final RotationContext context;
    private final AnyNode any;
    private final List<ControlChannel> nodes;
    private final Map<ControlChannel, KeyStatus> states = new LinkedHashMap<>();

    RotatingNodes(final RotationContext context) {
        this.context = context;
        any = context.anyNode();
        nodes = any.known();
    }

    List<ControlChannel> all() {
        return nodes;
    }

    /** Returns the newest key that a node had at the last look. */
    KeyStatus newest() {
        return states.get(source());
    }

    private ControlChannel source() {
        return Collections.max(nodes, Comparator.comparingLong(node -> states.get(node).version()));
    }

    /** Begins a rotation with this phase, or finds where an interrupted one has stopped. */
    void begin(final RotationPhase first) {
        context.require(this::look);
        final Optional<RotationPhase> unfinished =
                states.values().stream()
                        .map(KeyStatus::phase)
                        .filter(phase -> phase != RotationPhase.STEADY)
                        .findFirst();
        if (unfinished.isPresent() && unfinished.get().isOfAuthority() != first.isOfAuthority()) {
            throw new Failure(
                    "another rotation is not finished: first repeat 'berth cluster "
                            + (first.isOfAuthority() ? "rotate-master-key'" : "rotate-ca'"));
        }
        if (first.isOfAuthority() && !states.values().stream().allMatch(KeyStatus::usesTls)) {
            throw new UserError(
                    "the cluster uses no CA, because berth.tls is off on a node: see docs/operate/encryption.md");
        }
        context.require(this::spread);
        if (unfinished.isPresent()) {
            context.lines().accept("Continuing the rotation that was interrupted.");
        } else {
            advance(first);
        }
    }

    /** Only the first node creates a key, so that two commands cannot create different ones. */
    void advance(final RotationPhase next) {
        final String request =
                ControlChannel.request(
                        RotationMessages.ADVANCE, "version", newest().version(), "phase", next);
        context.require(
                () ->
                        failureOf(
                                nodes.get(0),
                                node -> node.ask(request, null, RotationContext.RESPONSE_MS)));
        context.require(this::spread);
        if (newest().phase() != next) {
            throw new Failure(
                    "another command is rotating the keys too: repeat this one when that has ended");
        }
    }

    private Map<String, String> look() {
        final Map<String, String> behind = new TreeMap<>();
        for (final ControlChannel node : nodes) {
            behind.putAll(failureOf(node, this::readState));
        }
        return behind;
    }

    private KeyStatus readState(final ControlChannel node) throws IOException {
        final KeyStatus state =
                ControlJson.read(send(node, RotationMessages.STATE, null), KeyStatus.class);
        if (!state.problem().isEmpty()) {
            throw new IOException(
                    state.problem()
                            + "; give that file to its user, and restart the node with this release's unit");
        }
        states.put(node, state);
        return state;
    }

    /**
     * Gives every node the newest key, and waits for each before the next, whose links may close.
     */
    private Map<String, String> spread() throws IOException {
        Map<String, String> behind = look();
        for (final ControlChannel node : nodes) {
            behind = behind.isEmpty() ? failureOf(node, this::update) : behind;
        }
        return behind.isEmpty() ? membersBehind() : behind;
    }

    private KeyStatus update(final ControlChannel node) throws IOException {
        final KeyStatus newest = newest();
        if (states.get(node).version() < newest.version()) {
            source().ask(
                            ControlChannel.request(RotationMessages.SEND, "to", node.address()),
                            null,
                            RotationContext.RESPONSE_MS);
        }
        if (!readState(node).digest().equals(newest.digest())) {
            throw new IOException(
                    "it has another master key: copy "
                            + MasterKeyFile.NAME
                            + " to it from "
                            + source().address());
        }
        return requireApplied(node);
    }

    private KeyStatus requireApplied(final ControlChannel process) throws IOException {
        if (process.ask(NodeCertificate.VERSION_PATH, null, RESPONSE_MS).number("version")
                < newest().version()) {
            throw new ControlException(
                    ControlException.BUSY,
                    "it does not use the newest master key yet, and its log says why");
        }
        return newest();
    }

    private Map<String, String> membersBehind() throws IOException {
        final Map<String, String> behind = new TreeMap<>();
        for (final ControlChannel member :
                EventStoreAddress.ask(any)
                        .map(store -> any.at(store.ingress()).known())
                        .orElse(List.of())) {
            try {
                requireApplied(member);
            } catch (final ControlException response) {
                behind.put("the event store member at " + member.address(), response.getMessage());
            } catch (final IOException down) {
                // It reads the key of its node when it starts.
            }
        }
        return behind;
    }

    /** Returns why a request to a node has failed, under the node's name, or nothing. */
    static Map<String, String> failureOf(
            final ControlChannel node, final AnyNode.Request<?> request) {
        try {
            request.send(node);
            return Map.of();
        } catch (final IOException failure) {
            return Map.of(
                    "the node at " + node.address(),
                    Errors.reason(failure)
                            + (failure instanceof SocketException
                                            || failure instanceof SocketTimeoutException
                                    ? "; start it, or replace its host with 'berth join --replace'"
                                    : ""));
        }
    }

    static byte[] send(final ControlChannel node, final String request, final byte[] body)
            throws IOException {
        try (InputStream in = node.open(request, body, RESPONSE_MS)) {
            return in.readNBytes(ControlJson.MAX_BYTES);
        }
    }
}
