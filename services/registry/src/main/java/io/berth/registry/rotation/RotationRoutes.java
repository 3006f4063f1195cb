package io.berth.registry.rotation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.authority.DataKey;
import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.authority.RotationPhase;
import io.berth.catalog.TenantDocuments;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.control.Fields;
import io.berth.control.RotationReport;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.json.Json;
import io.berth.node.control.ControlServer;
import io.berth.node.member.AccessSettings;
import io.berth.node.member.NodeAccess;
import io.berth.placement.view.CodeRoots;
import io.berth.registry.access.AccessCatalog;
import io.berth.registry.node.OwnNode;
import io.berth.registry.node.Resealing;
import io.berth.registry.node.SealedFiles;
import io.berth.registry.rotation.RotationMessages.KeyStatus;
import io.berth.registry.rotation.RotationMessages.Resealed;
import io.berth.storage.Sha256;
import io.berth.tls.Trust;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.NameText;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Serves {@link RotationMessages}. No response has the master key. */
public final class RotationRoutes {
    private static final String PURPOSE = "next master key";
    private static final int MAX_REPORT_BYTES = 4 << 10;
    private static final long BATCH_NS = TimeUnit.SECONDS.toNanos(3);

    private final OwnNode node;
    private final ServiceReports reports = new ServiceReports();

    public RotationRoutes(final OwnNode node) {
        this.node = node;
    }

    public void addTo(final ControlServer control) {
        control.route(RotationReport.PATH, this::takeReport);
        final Map<String, ControlRoute> ofOperators =
                Map.of(
                        RotationMessages.STATE, request -> request.answerJson(status()),
                        RotationMessages.ADVANCE, this::advance,
                        RotationMessages.SEND, this::send,
                        RotationMessages.IMPORT, this::adopt,
                        RotationMessages.NODE_KEY, this::replaceNodeKey,
                        RotationMessages.REPORTS, request -> request.answerJson(reports.all()),
                        RotationMessages.RESEAL,
                                request -> request.answerJson(reseal(request.parameter("after"))));
        ofOperators.forEach(
                (path, route) ->
                        control.route(
                                path,
                                request -> {
                                    request.requireOperator();
                                    request.requirePrivate();
                                    route.serve(request);
                                }));
    }

    private void takeReport(final ControlRequest request) throws IOException {
        reports.add(
                request.grant(),
                ControlJson.read(request.body(MAX_REPORT_BYTES), RotationReport.class));
        final MasterKey master = node.masterKey().get();
        final Grant current =
                request.grant() == null
                        ? null
                        : node.context().access().known().current(request.grant().name());
        request.answerJson(
                new RotationReport.Progress(
                        master.phase().isOfAuthority(),
                        Trust.fingerprintOf(master.authority()),
                        current == null ? "" : current.key().toString()));
    }

    private KeyStatus status() throws IOException {
        final AccessSettings settings = node.configuration().access();
        final MasterKey master = node.masterKey().get();
        final boolean usesTls = settings.tls().isOn();
        return new KeyStatus(
                master.version(),
                master.phase(),
                master.id(),
                Trust.fingerprintOf(master.authority()),
                Sha256.of(master.text().getBytes(UTF_8)),
                usesTls,
                Stream.of(
                                settings.masterKey(),
                                usesTls ? settings.tls().authority() : settings.masterKey())
                        .filter(file -> !Files.isWritable(file))
                        .map(file -> "it may not write " + file)
                        .findFirst()
                        .orElse(""));
    }

    /** A request that arrives twice, or from a second command, changes nothing. */
    private synchronized void advance(final ControlRequest request) throws IOException {
        final MasterKey master = node.masterKey().get();
        if (master.version() == request.number("version")) {
            store(master.advance(RotationPhase.valueOf(request.parameter("phase"))), request);
        }
        request.answer(new Fields());
    }

    /**
     * The key goes only to a member's address, since a thief may still have a login and the data
     * key.
     */
    private void send(final ControlRequest request) throws IOException {
        final ControlChannel other =
                node.configuration().otherNodes(node.context().access()::identity).stream()
                        .filter(
                                member ->
                                        member.address().equals(request.parameter("to"))
                                                && member.isPrivate())
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "the node at "
                                                        + node.configuration().self().ingress()
                                                        + " does not know it as a member with berth.tls=required"));
        final MasterKey master = node.masterKey().get();
        final String id =
                ControlJson.read(
                                RotatingNodes.send(other, RotationMessages.STATE, null),
                                KeyStatus.class)
                        .id();
        final DataKey key =
                master.dataKey(id)
                        .filter(
                                any ->
                                        id.equals(master.id())
                                                || master.phase() == RotationPhase.KEY_IN_USE)
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "its master key is too old: copy "
                                                        + MasterKeyFile.NAME
                                                        + " to it from another node's host"));
        request.answer(
                RotatingNodes.send(
                        other,
                        RotationMessages.IMPORT,
                        key.seal(PURPOSE, master.text().getBytes(UTF_8))));
    }

    private synchronized void adopt(final ControlRequest request) throws IOException {
        final MasterKey own = node.masterKey().get();
        final byte[] text =
                own.dataKey()
                        .open(PURPOSE, request.body())
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "the next master key is not sealed with its current one"));
        final MasterKey next = MasterKey.parse(new String(text, UTF_8));
        if (next.version() > own.version()) {
            store(next, request);
        }
        request.answer(new Fields());
    }

    private void store(final MasterKey next, final ControlRequest request) throws IOException {
        node.masterKey()
                .replace(next, node.configuration().nodeDir().resolve(MasterKeyFile.JOURNAL));
        node.log()
                .accept(
                        "the master key is at version %s, in the phase %s, as %s has asked"
                                .formatted(next.version(), next.phase(), request.remoteHost()));
    }

    private synchronized void replaceNodeKey(final ControlRequest request) throws IOException {
        if (node.context().access().view().wantsNodeKey()) {
            node.awaitEnrolment();
            Identity.generate()
                    .replace(node.configuration().nodeDir().resolve(NodeAccess.KEY_FILE));
            node.log().accept("has a new key, as " + request.remoteHost() + " has asked");
            node.awaitEnrolment();
        }
        request.answer(new Fields());
    }

    private Resealed reseal(final String after) throws IOException {
        final NavigableSet<String> tenants = tenantsWithDocuments().tailSet(after, false);
        final Resealing pass = new Resealing(node.masterKey().get());
        final Map<String, String> failures = new TreeMap<>();
        final long startNs = System.nanoTime();
        final String next =
                node.withLeader(
                        (leader, documents) -> {
                            for (final String tenant : tenants) {
                                try {
                                    reseal(documents, tenant, pass);
                                } catch (final IOException | Failure failure) {
                                    failures.put(tenant, Errors.reason(failure));
                                }
                                if (System.nanoTime() - startNs > BATCH_NS) {
                                    return tenant;
                                }
                            }
                            return "";
                        });
        return new Resealed(next, pass.count(), pass.unreadable(), failures);
    }

    private void reseal(final TenantDocuments documents, final String tenant, final Resealing pass)
            throws IOException {
        if (!tenant.equals(NameText.CLUSTER_TENANT)) {
            pass.ofSecrets(documents, tenant);
            return;
        }
        new AccessCatalog(documents.storage()).reseal(pass);
        for (final Map.Entry<String, JsonNode> section :
                Json.objectOf(node.file(tenant, documents.storage().digest(tenant))).properties()) {
            SealedFiles.reseal(documents, section.getKey(), pass);
        }
    }

    private NavigableSet<String> tenantsWithDocuments() throws IOException {
        node.requireLeader();
        final NavigableSet<String> tenants = new TreeSet<>();
        int next = 0;
        do {
            final int from = next;
            final CodeRoots page =
                    node.context().window().look(journal -> journal.directory().codeRoots(from));
            page.tenantDocuments().stream()
                    .filter(root -> !root.digest().isEmpty())
                    .forEach(root -> tenants.add(root.tenant()));
            next = page.next();
        } while (next > 0);
        return tenants;
    }
}
