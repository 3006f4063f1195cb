package io.berth.ops.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.catalog.Catalog;
import io.berth.catalog.TenantDocuments;
import io.berth.client.ClusterHandle;
import io.berth.control.AnyNode;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.Names;
import io.berth.ops.cli.ReportingCommand;
import io.berth.registry.access.AccessCatalog;
import io.berth.registry.access.AccessClient;
import io.berth.registry.access.FrontEndState;
import io.berth.registry.node.AcmeAccount;
import io.berth.registry.node.ClusterProfile;
import io.berth.wire.NameText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command about the cluster's access keys or custom hosts. */
abstract class SharedAccessCommand extends ReportingCommand {
    @Mixin ConnectOptions connection;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "How long to wait for front ends to confirm (default: ${DEFAULT-VALUE}).")
    private Duration wait;

    ClusterHandle cluster;
    AccessCatalog catalog;
    AccessClient client;
    private TenantDocuments documents;

    /** The reasons for which front ends lack the change, by their names. */
    private final Map<String, String> unconfirmed = new LinkedHashMap<>();

    /** The command's JSON report. */
    final Map<String, Object> report = new LinkedHashMap<>();

    @Override
    protected boolean jsonReplacesText() {
        return true;
    }

    /** Validates the arguments before the command connects. */
    void check() {}

    /** Does the work, prints the result and fills {@link #report}. */
    abstract void handle() throws IOException;

    @Override
    protected final void execute() {
        check();
        // This finds the leader even if the options name only another node.
        cluster = connection.nodes().handle();
        try (AdminSession session = connection.connect()) {

            final Catalog all = session.catalog(output::warn);
            catalog = new AccessCatalog(all.storage);
            documents = new TenantDocuments(all.storage);
            client = new AccessClient(new AnyNode(cluster.ingress(), cluster::identity));
            handle();
        } catch (final IOException ex) {
            throw new Failure(Errors.reason(ex), ex);
        }
        writeJson(report);
    }

    /** Returns the API's URL on the public port, if a certificate from an ACME server covers it. */
    final Optional<String> publicUrl() throws IOException {
        final JsonNode acme = documents.read(NameText.CLUSTER_TENANT, AcmeAccount.SECTION);
        final ClusterProfile profile = ClusterProfile.read(documents);
        return Optional.of("https://" + profile.domain())
                .filter(url -> profile.servesPublic())
                .filter(url -> AcmeAccount.hasCertificate(acme, profile.domain()));
    }

    static void checkTenant(final String tenant) {
        final String fault = NameText.tenantFault(Names.check("TENANT", tenant));
        Checks.check(fault == null, "TENANT is not a valid name: " + fault);
    }

    /**
     * Waits until the front ends have this revision, warns about each that has not, and returns
     * them all.
     */
    final List<FrontEndState> confirm(final long revision) {
        final List<FrontEndState> all = await(revision);
        unconfirmed.forEach(this::warnOf);
        return all;
    }

    private void warnOf(final String frontEnd, final String why) {
        output.warn("not confirmed by " + frontEnd + ": " + why);
    }

    /**
     * Like {@link #confirm}, but fails while a front end may still grant what this revision
     * revokes.
     *
     * @param mayBeInFiles whether a front end that uses only its own files may grant it.
     * @param list the command that shows when they have confirmed.
     */
    final void confirmRevocation(
            final long revision, final boolean mayBeInFiles, final String list) {
        final List<FrontEndState> all = await(revision);
        final Map<String, String> doubtful = new LinkedHashMap<>(unconfirmed);
        for (final FrontEndState one : all) {
            final boolean isUnaffected =
                    one.connected() && !one.last().usesAccess() && !mayBeInFiles;
            if ((one.revision() >= revision || isUnaffected)
                    && doubtful.remove(one.toString()) != null) {
                warnOf(one.toString(), one.whyNotAt(revision));
            }
        }
        if (!doubtful.isEmpty()) {
            writeJson(report);
            throw new Failure(
                    "the change is stored, but not confirmed by %s; '%s' names the front ends that still lack it"
                            .formatted(
                                    doubtful.entrySet().stream()
                                            .map(one -> one.getKey() + " (" + one.getValue() + ')')
                                            .collect(Collectors.joining(", ")),
                                    list));
        }
    }

    private List<FrontEndState> await(final long revision) {
        final List<String> confirmed = new ArrayList<>();
        List<FrontEndState> all = List.of();
        try {
            all =
                    client.await(
                            wait,
                            known ->
                                    known.stream()
                                            .allMatch(
                                                    one ->
                                                            one.revision() >= revision
                                                                    || one.connected()
                                                                            && !one.last()
                                                                                    .usesAccess()));
        } catch (final IOException ex) {
            // The change is made, and a new key must still be shown.
            unconfirmed.put("any front end", "no leader responds: " + Errors.reason(ex));
        }
        for (final FrontEndState one : all) {
            final String why = one.whyNotAt(revision);
            if (why.isEmpty()) {
                confirmed.add(one.toString());
            } else {
                unconfirmed.put(one.toString(), why);
            }
        }
        if (!confirmed.isEmpty()) {
            output.tell("confirmed by " + String.join(", ", confirmed));
        }
        report.put("confirmed", confirmed);
        report.put("unconfirmed", unconfirmed);
        return all;
    }

    /** Like {@link #confirm}, and returns the best front end for the tenant. */
    final Optional<FrontEndState> confirmFor(final String tenant, final long revision) {
        final List<FrontEndState> all = confirm(revision);
        if (all.stream().noneMatch(one -> one.owns(tenant))) {
            output.warn(
                    "no known front end serves tenant "
                            + tenant
                            + ": add it to a front end's key with 'berth keys add'");
        }
        return all.stream()
                .filter(one -> !one.url().isEmpty())
                .min(
                        Comparator.comparing((FrontEndState one) -> !one.owns(tenant))
                                .thenComparing(one -> !one.connected())
                                .thenComparing(one -> one.revision() < revision));
    }
}
