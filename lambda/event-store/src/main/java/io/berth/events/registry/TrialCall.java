package io.berth.events.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.client.AdminReply;
import io.berth.client.FunctionSettings;
import io.berth.code.CodeClient;
import io.berth.concurrent.Await;
import io.berth.control.ControlException;
import io.berth.events.EventClient;
import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.events.EventStoreException;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.functions.Deployment;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Manifest;
import io.berth.node.group.GroupContext;
import io.berth.packaging.Archive;
import io.berth.packaging.RuntimeChoice;
import io.berth.registry.node.OwnNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Deploys a function, runs it in a sandbox through the event store, and deletes it. A node does
 * this for a host that has joined, since a worker's key can do none of it.
 */
record TrialCall(OwnNode node) {
    private static final String TENANT = "default";
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(200);

    String run() throws IOException {
        final GroupContext context = node.context();
        if (!node.hasWorkers()) {
            return "No function was called, because the cluster has no worker yet.";
        }
        final EventClient store =
                new EventClient(node.configuration().ingress(), context.access()::identity, LIMIT);
        try {
            if (store.status().paused()) {
                return "No function was called, because the event store is paused until 'berth events resume --all'.";
            }
            deployAndInvoke(context, store);
            return "A function was deployed, ran in a sandbox, and was deleted.";
        } catch (final EventStoreException ex) {
            if (ex.outcome() == Outcome.NO_STORE) {
                return "No function was called, because the cluster has no event store.";
            }
            throw new ControlException(ControlException.BUSY, ex.getMessage());
        }
    }

    private void deployAndInvoke(final GroupContext context, final EventClient store)
            throws IOException {
        final String name = "berth-join-trial-" + node.configuration().nodeId();
        deploy(name, new CodeClient(node.configuration().ingress(), context.access()::identity));
        try {
            invoke(name, store);
        } finally {
            node.withLeader((leader, documents) -> leader.deleteFunction(TENANT, name));
        }
    }

    private void deploy(final String name, final CodeClient code) throws IOException {
        final Path file = Files.createTempFile("berth-trial", ".zip");
        try {
            try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file));
                    InputStream script = TrialCall.class.getResourceAsStream("trial.sh")) {
                zip.putNextEntry(new ZipEntry(Archive.BOOTSTRAP));
                script.transferTo(zip);
            }
            final Archive archive = Archive.of(file);
            final Manifest manifest =
                    new Manifest(
                            TENANT,
                            FunctionRuntime.PROVIDED,
                            archive.digest(),
                            archive.bytes(),
                            "",
                            Map.of(),
                            Map.of());
            final FunctionSettings settings =
                    Deployment.store(
                            code,
                            FunctionSettings.defaults(TENANT, name),
                            manifest,
                            archive,
                            RuntimeChoice.among("", manifest, List.of()));
            final AdminReply reply =
                    node.withLeader((leader, documents) -> leader.createFunction(settings));
            if (!reply.isDone()) {
                throw new IOException(
                        "the cluster refused to create a function: " + reply.reason());
            }
        } finally {
            Files.delete(file);
        }
    }

    private static void invoke(final String name, final EventClient store) throws IOException {
        final NewEvent event = NewEvent.of(Target.of(TENANT, name), "{}".getBytes(UTF_8));
        final Outcome accepted = store.submit(event).join();
        if (accepted != Outcome.OK && accepted != Outcome.DUPLICATE) {
            throw new EventStoreException(
                    accepted, "the event store did not accept an event: " + accepted);
        }
        Await.until(LIMIT, POLL, () -> store.find(TENANT, event.id()).orElseThrow().runs() > 0);
        final EventInfo end = store.find(TENANT, event.id()).orElseThrow();
        if (end.state() != EventState.DONE) {
            store.cancel(TENANT, List.of(event.id()));
            throw new IOException(
                    "a function did not run: "
                            + (end.error().isEmpty()
                                    ? "its event is still " + end.state()
                                    : end.error()));
        }
    }
}
