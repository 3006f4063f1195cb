package io.berth.registry.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.authority.MasterKeyFile;
import io.berth.catalog.Admin;
import io.berth.catalog.TenantDocuments;
import io.berth.catalog.TenantStorage;
import io.berth.client.AdminClient;
import io.berth.client.AdminException;
import io.berth.client.ClusterHandle;
import io.berth.code.CodeClient;
import io.berth.code.CodeKey;
import io.berth.concurrent.Await;
import io.berth.control.ControlException;
import io.berth.json.Json;
import io.berth.node.group.GroupContext;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.placement.view.CallJournal;
import io.berth.wire.NameText;
import io.berth.wire.PublicKey;
import io.berth.wire.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The node that hosts the registry: its settings, its copy of the state, and its key. Thread-safe.
 */
public final class OwnNode {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeConfiguration configuration;
    private final Consumer<String> log;
    private final MasterKeyFile masterKey;
    private volatile GroupContext context;
    private volatile Parsed parsed = new Parsed("", Json.object());
    private volatile boolean awaitsRevocations;
    private CodeClient nodes;

    private record Parsed(String digest, JsonNode document) {}

    /** Requests to the leader, which see every committed change. */
    public interface Session<T> {
        T run(AdminClient leader, TenantDocuments documents) throws IOException;
    }

    public OwnNode(final NodeConfiguration configuration, final Consumer<String> log) {
        this.configuration = configuration;
        this.log = log;
        masterKey = MasterKeyFile.shared(configuration.access().masterKey());
    }

    public void onStart(final GroupContext started) {
        nodes = new CodeClient(configuration.ingress(), started.access()::identity);
        context = started;
    }

    public NodeConfiguration configuration() {
        return configuration;
    }

    public Consumer<String> log() {
        return log;
    }

    /** Returns whether any worker could take a call. */
    public boolean hasWorkers() throws IOException {
        return !context().window().look(journal -> journal.directory().candidates()).isEmpty();
    }

    public MasterKeyFile masterKey() {
        return masterKey;
    }

    /** Whether the node runs and has once caught up with a leader. */
    public boolean hasState() {
        return context != null && context.access().isCurrentWithin(0);
    }

    /** Whether the state is restored, and may have access keys or tokens that were revoked. */
    public boolean awaitsRevocations() {
        return awaitsRevocations;
    }

    public void awaitsRevocations(final boolean awaits) {
        awaitsRevocations = awaits;
    }

    public void requireRevocations() throws ControlException {
        if (awaitsRevocations) {
            throw new ControlException(
                    ControlException.BUSY,
                    "it accepts the restored keys only after 'berth cluster raise-epoch'");
        }
    }

    public GroupContext context() throws ControlException {
        if (context == null) {
            throw new ControlException(
                    ControlException.BUSY, "it has not caught up with the cluster yet");
        }
        return context;
    }

    /**
     * Returns the digest of a tenant's document as this node knows it, or an empty string. It may
     * be stale.
     */
    public String digest(final String tenant) throws IOException {
        return context().window().look(journal -> journal.directory().document(tenant));
    }

    /** Returns a section of the cluster's document as this node knows it. Do not change it. */
    public JsonNode section(final String name) throws IOException {
        final String digest = digest(NameText.CLUSTER_TENANT);
        Parsed known = parsed;
        if (!known.digest.equals(digest)) {
            known =
                    new Parsed(
                            digest,
                            digest.isEmpty()
                                    ? Json.object()
                                    : Json.objectOf(file(NameText.CLUSTER_TENANT, digest)));
            parsed = known;
        }
        return known.document.path(name);
    }

    public void requireLeader() throws IOException {
        if (!leads()) {
            throw new ControlException(ControlException.BUSY, "it is not the leader");
        }
    }

    public boolean leads() throws IOException {
        return hasState() && context.window().look(CallJournal::leads);
    }

    /** Returns a stored document, from another node if this one has no intact copy. */
    public byte[] file(final String tenant, final String digest) throws IOException {
        final GroupContext running = context();
        try {
            return running.code().orElseThrow().store().readDocument(new CodeKey(tenant, digest));
        } catch (final IOException missing) {
            return nodes.get(tenant, digest);
        }
    }

    /** Opens a session with the node's key. That is slow, so use it only for rare requests. */
    public synchronized <T> T withLeader(final Session<T> session) throws IOException {
        awaitEnrolment();
        final ClusterHandle cluster =
                new ClusterHandle(
                        configuration.ingress(),
                        configuration.nodeDir().resolve(NodeAccess.KEY_FILE));
        try (AdminClient leader = AdminClient.connect(cluster, TIMEOUT)) {

            return session.run(
                    leader, new TenantDocuments(TenantStorage.of(nodes, Admin.of(leader))));
        } catch (final AdminException ex) {
            throw new ControlException(ControlException.BUSY, ex.getMessage());
        }
    }

    /** The leader's refusal of a new node would advise the operator to add that node's key. */
    public void awaitEnrolment() throws ControlException {
        final NodeAccess access = context().access();
        final PublicKey key = access.identity().publicKey(); // also creates the key's file
        if (!Await.until(
                TIMEOUT,
                () ->
                        (access.holdsLogins() ? access.inForce() : access.known()).refusal(key)
                                != Refusal.UNKNOWN_KEY)) {
            throw new ControlException(
                    ControlException.BUSY,
                    "it has not enrolled its key yet, which needs a leader: check 'berth cluster status' and try again");
        }
    }
}
