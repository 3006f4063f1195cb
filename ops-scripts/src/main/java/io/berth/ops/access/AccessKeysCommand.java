package io.berth.ops.access;

import io.berth.config.ConfigurationException;
import io.berth.config.IngressEndpoints;
import io.berth.control.front.SharedAccess;
import io.berth.control.front.SharedKey;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.front.access.AccessKey;
import io.berth.front.access.AccessKeys;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalMasterKey;
import io.berth.ops.output.TextTable;
import io.berth.ops.setup.SetUpCommand;
import io.berth.registry.access.AccessCatalog;
import io.berth.registry.access.FrontEndState;
import io.berth.tls.ClusterTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth access-keys …}. */
@Command(
        name = "access-keys",
        description =
                "Creates, lists and revokes the access keys of AWS clients, on all front ends.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    AccessKeysCommand.CreateCommand.class,
    AccessKeysCommand.ListCommand.class,
    AccessKeysCommand.RevokeCommand.class,
    AccessKeysCommand.LinkCommand.class,
    AccessKeysCommand.ImportCommand.class,
    HelpCommand.class
})
public final class AccessKeysCommand {
    private static Map<String, Object> describe(final SharedKey key) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("id", key.id());
        map.put("tenant", key.tenant());
        map.put("invokeOnly", key.invokeOnly());
        map.put("created", Instant.ofEpochSecond(key.createdMs() / 1_000).toString());
        map.put("expires", key.expires().isEmpty() ? null : key.expires());
        return map;
    }

    /** A command that adds keys. */
    abstract static class AddingCommand extends SharedAccessCommand {
        /** Stores the keys and returns the revision. A local cluster is first set up for them. */
        final long add(final List<SharedKey> keys) throws IOException {
            nameCell(connection.name());
            final LocalCluster local = connection.localCluster();
            if (local != null) {
                LocalMasterKey.ensure(local);
            }
            final List<SharedKey> sealed = client.seal(keys);
            if (local != null) {
                local.frontEnds().useClusterAccess(output::tell);
            }
            return catalog.add(sealed);
        }
    }

    @Command(
            name = "create",
            description = {
                "Creates an access key for a tenant, and prints it as environment variables for AWS clients.",
                "The secret is shown only once. A local cluster's front end requires access keys from then on."
            })
    static final class CreateCommand extends AddingCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "TENANT",
                defaultValue = "default",
                description = "Tenant whose functions may be accessed (default: ${DEFAULT-VALUE}).")
        private String tenant;

        @Mixin private AccessKeyOptions limits;

        @Override
        void check() {
            checkTenant(tenant);
        }

        @Override
        void handle() throws IOException {
            final SharedKey key =
                    AccessKey.random(tenant)
                            .restricted(limits.isInvokeOnly, limits.expires)
                            .shared(false);
            final Optional<String> open = publicUrl();
            final long revision = add(List.of(key));
            report.putAll(describe(key));
            final Optional<FrontEndState> frontEnd = confirmFor(tenant, revision);
            final String url = open.or(() -> frontEnd.map(FrontEndState::url)).orElse(null);
            export("AWS_ENDPOINT_URL", "endpoint", url);
            export("AWS_ACCESS_KEY_ID", "id", key.id());
            export("AWS_SECRET_ACCESS_KEY", "secret", key.secret());
            export(
                    "AWS_CA_BUNDLE",
                    "caBundle",
                    frontEnd.filter(one -> open.isEmpty() && one.last().certified())
                            .flatMap(one -> authorityFile())
                            .map(file -> file.toAbsolutePath().toString())
                            .orElse(null));
            if (url == null) {
                output.warn(
                        "no front end has reported its URL: set AWS_ENDPOINT_URL yourself, or clients will call AWS");
            }
        }

        private Optional<Path> authorityFile() {
            return ClusterTls.of(IngressEndpoints.addresses(cluster.ingress())).authorityFile();
        }

        private void export(final String variable, final String field, final String value) {
            report.put(field, value);
            if (value != null) {
                out.println("export " + variable + '=' + SetUpCommand.quoted(value));
            }
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists the cluster's access keys without their secrets, and names the front ends that lack a change.")
    static final class ListCommand extends SharedAccessCommand {
        @Override
        void handle() throws IOException {
            final AccessCatalog.Stored stored = catalog.read();
            final List<Map<String, Object>> keys =
                    stored.access().keys().stream().map(AccessKeysCommand::describe).toList();
            report.put("accessKeys", keys);
            TextTable.of(keys)
                    .column("ID", key -> key.get("id"))
                    .column("TENANT", key -> key.get("tenant"))
                    .column(
                            "ACCESS",
                            key -> (boolean) key.get("invokeOnly") ? "invoke only" : "full")
                    .column("CREATED", key -> key.get("created"))
                    .column("EXPIRES", key -> Objects.toString(key.get("expires"), "never"))
                    .print(out);
            confirm(stored.revision());
        }
    }

    @Command(
            name = "revoke",
            description =
                    "Revokes an access key and its console links, and fails if a front end may still accept it.")
    static final class RevokeCommand extends SharedAccessCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "ID of the access key.")
        private String id;

        @Override
        void handle() throws IOException {
            nameCell(connection.name());
            final boolean isImported =
                    AccessCatalog.find(catalog.read().access(), id)
                            .filter(SharedKey::imported)
                            .isPresent();
            final long revision = catalog.revoke(id);
            out.println("revoked access key " + id);
            report.put("id", id);
            confirmRevocation(revision, isImported, "berth access-keys list");
        }
    }

    @Command(
            name = "link",
            description = {
                "Prints a link to the web console.",
                "Anyone with the link can see and invoke the tenant's functions and read their logs."
            })
    static final class LinkCommand extends SharedAccessCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "TENANT",
                defaultValue = "default",
                description = "Tenant whose functions may be accessed (default: ${DEFAULT-VALUE}).")
        private String tenant;

        @Option(
                names = "--valid",
                paramLabel = "DURATION",
                defaultValue = "12h",
                description = "How long the link is valid (default: ${DEFAULT-VALUE}).")
        private Duration valid;

        @Override
        void check() {
            checkTenant(tenant);
        }

        @Override
        void handle() throws IOException {
            final AccessCatalog.Stored stored = catalog.read();
            final SharedKey sealed =
                    AccessKey.forConsole(
                                    stored.access().keys().stream().map(AccessKey::of).toList(),
                                    tenant)
                            .flatMap(key -> AccessCatalog.find(stored.access(), key.id()))
                            .orElseThrow(
                                    () ->
                                            new UserError(
                                                    "tenant "
                                                            + tenant
                                                            + " has no access key that allows the web console: create one with 'berth access-keys create'"));
            final Optional<FrontEndState> frontEnd = confirmFor(tenant, stored.revision());
            final String link =
                    publicUrl()
                                    .or(() -> frontEnd.map(FrontEndState::url))
                                    .orElseThrow(
                                            () ->
                                                    new Failure(
                                                            "no front end has reported its URL: start one"))
                            + "/#ticket="
                            + AccessKey.of(client.open(List.of(sealed)).get(0))
                                    .ticket(Instant.now().plus(valid));
            out.println(link);
            report.put("id", sealed.id());
            report.put("link", link);
        }
    }

    @Command(
            name = "import",
            description = {
                "Copies the keys of a front end's access key file into the cluster.",
                "It skips keys that the cluster has, or has revoked since an earlier import."
            })
    static final class ImportCommand extends AddingCommand {
        @Parameters(index = "0", paramLabel = "FILE", description = "The access key file.")
        private Path file;

        private List<AccessKey> keys;

        @Override
        void check() {
            Checks.check(
                    Files.exists(file), "there is no file " + file + ": copy it from a front end");
            try {
                keys = new AccessKeys(file).all();
            } catch (final ConfigurationException ex) {
                throw new UserError(ex.getMessage(), ex);
            }
            Checks.check(!keys.isEmpty(), file + " has no access keys");
        }

        @Override
        void handle() throws IOException {
            final SharedAccess stored = catalog.read().access();
            final List<SharedKey> sameIds =
                    keys.stream()
                            .flatMap(key -> AccessCatalog.find(stored, key.id()).stream())
                            .toList();
            final List<AccessKey> present =
                    client.open(sameIds).stream().map(AccessKey::of).toList();
            final List<SharedKey> added = new ArrayList<>();
            for (final AccessKey key : keys) {
                if (stored.revoked().containsKey(key.id())) {
                    output.warn("access key " + key + " stays revoked");
                } else if (!present.contains(key)) {
                    added.add(key.shared(true));
                }
            }
            final long revision = add(added);
            out.printf(
                    "imported %d of %d access keys; delete their lines on each front end that has confirmed%n",
                    added.size(), keys.size());
            report.put("imported", added.stream().map(SharedKey::id).toList());
            confirm(revision);
        }
    }
}
