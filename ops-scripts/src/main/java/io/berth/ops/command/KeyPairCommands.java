package io.berth.ops.command;

import io.berth.catalog.TenantDocuments;
import io.berth.client.AdminKeys;
import io.berth.client.transport.KeyFinder;
import io.berth.config.IngressEndpoints;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeStartException;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ExpiryConverter;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.local.LocalFrontEnds;
import io.berth.ops.output.TextTable;
import io.berth.registry.keys.KeyExpiries;
import io.berth.schemas.protocol.KeyRole;
import io.berth.tls.ClusterTls;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyOrder;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The subcommands of {@code berth keys}. */
final class KeyPairCommands {
    private static final String KEY = "The public key, as 'berth keys make' printed it.";

    private KeyPairCommands() {}

    /** Converts an exception caused by invalid input into a {@link UserError}. */
    private static <T> T given(final Supplier<T> value) {
        try {
            return value.get();
        } catch (final IllegalArgumentException | NodeStartException ex) {
            throw new UserError(ex.getMessage(), ex);
        }
    }

    private static String word(final Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static Map<String, Object> report(final Grant grant, final Instant expires) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("name", grant.name());
        report.put("role", word(grant.role()));
        report.put("tenants", grant.tenants());
        report.put("state", word(grant.state()));
        report.put("publicKey", grant.key().toString());
        report.put("expires", expires == null ? null : expires.toString());
        return report;
    }

    @Command(
            name = "make",
            description = {
                "Generates a key pair and prints its public key.",
                "If the file exists, the command only prints its public key.",
                "Run it on the host that uses the key, so that the private key never has to be copied."
            })
    static final class MakeCommand extends ReportingCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "FILE",
                description =
                        "File for the private key (default: ~/.config/berth/key, where commands and programs look for it).")
        private Path file = KeyFinder.usersFile();

        @Override
        protected void execute() {
            final boolean isNew = !Files.exists(file);
            final PublicKey key = given(() -> Identity.loadOrMake(file)).publicKey();
            output.err()
                    .println(
                            (isNew
                                            ? "created " + file + ", keep it secret"
                                            : file + " already exists")
                                    + "; its public key:");
            out.println(key);
            writeJson(Map.of("file", file.toString(), "publicKey", key.toString(), "made", isNew));
        }
    }

    private static void setExpiry(
            final AdminSession cell, final String name, final PublicKey key, final Instant time) {
        try {
            KeyExpiries.set(
                    new TenantDocuments(cell.catalog(warning -> {}).storage), name, key, time);
        } catch (final IOException ex) {
            throw new Failure(Errors.reason(ex), ex);
        }
    }

    /** The option of the commands that give a holder a key. */
    static final class ExpiryOption {
        @Option(
                names = "--expires",
                paramLabel = "TIME",
                converter = ExpiryConverter.OfKey.class,
                description =
                        "When the cluster revokes the key: a duration such as 90d, a date or a time (default: never).")
        private Instant time;
    }

    @Command(
            name = "expire",
            description =
                    "Sets or removes the time at which the cluster revokes a holder's current key.")
    static final class ExpireCommand extends AdminCommand implements ChangesCluster {
        @Parameters(index = "0", paramLabel = "NAME", description = "Name of the key's holder.")
        private String name;

        @Parameters(
                index = "1",
                paramLabel = "TIME",
                description = "A duration such as 90d, a date, a time, or never.")
        private String text;

        private Instant time;

        @Override
        void check() {
            try {
                time =
                        text.strip().equalsIgnoreCase("never")
                                ? null
                                : new ExpiryConverter.OfKey().convert(text);
            } catch (final TypeConversionException ex) {
                throw new UserError(ex.getMessage(), ex);
            }
        }

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            final Grant grant = cell.listKeys().list().current(name);
            if (grant == null || grant.role() == KeyRole.NODE) {
                throw new Failure(
                        "no key that can expire has the name " + name + ": see 'berth keys list'");
            }
            setExpiry(cell, name, grant.key(), time);
            out.println(
                    "the key of "
                            + name
                            + (time == null ? " does not expire" : " expires at " + time));
            return report(grant, time);
        }
    }

    /** A command that changes the keys of one holder. */
    abstract static class HolderCommand extends AdminCommand implements ChangesCluster {
        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "Name of the key's holder; for a worker, its berth.worker.name.")
        String name;

        abstract KeyOrder order();

        /** Returns when the order's key expires, or null to leave that as it is. */
        Instant expires() {
            return null;
        }

        /** Returns the message to print after the change. */
        abstract String outcome();

        /** Returns what the change will not achieve by itself. */
        Optional<Failure> unfinished(final AdminSession cell, final AccessList before) {
            return Optional.empty();
        }

        @Override
        final void check() {
            given(this::order);
        }

        @Override
        final Map<String, ?> ask(final AdminSession cell) {
            final AccessList list = cell.listKeys().list();
            final boolean isRequired = list.isRequired();

            if (expires() != null) {
                // The expiry comes first, so that no interruption leaves the key without one.
                given(() -> order().applyTo(list));
                setExpiry(cell, name, PublicKey.parse(order().key()), expires());
            }
            // The change disconnects the holder, so the workers' states must be read before it.
            final Optional<Failure> unfinished = unfinished(cell, list);
            cell.changeKeys(order());
            out.println(outcome() + (expires() == null ? "" : "; the key expires at " + expires()));
            if (!isRequired) {
                out.println(
                        "the cluster still accepts sessions without a key: 'berth keys require' stops that");
            }
            final Map<String, ?> report =
                    Map.of(
                            "name",
                            name,
                            "change",
                            word(order().change()),
                            "keysRequired",
                            isRequired);
            if (unfinished.isPresent()) {
                writeJson(report);
                throw unfinished.get();
            }
            return report;
        }
    }

    @Command(
            name = "add",
            description = {
                "Authorises a public key, with a role.",
                "If the cluster already knows the name and key, the command replaces the role and tenants, and cancels the"
                        + " holder's open calls."
            })
    static final class AddCommand extends HolderCommand {
        @Parameters(index = "1", paramLabel = "KEY", description = KEY)
        private String key;

        @Option(
                names = "--role",
                required = true,
                paramLabel = "ROLE",
                description =
                        "Role of the holder: caller (invokes its tenants' functions), owner (also changes them), worker or "
                                + "operator.")
        private String role;

        @Option(
                names = "--tenants",
                split = ",",
                paramLabel = "TENANT",
                description = "Tenants that a caller or an owner may access.")
        private List<String> tenants = new ArrayList<>();

        @Option(
                names = "--all-tenants",
                description =
                        "The caller or owner may access all present and future tenants, as a front end usually should.")
        private boolean hasAllTenants;

        @Mixin private ExpiryOption expiry;

        @Override
        Instant expires() {
            return expiry.time;
        }

        private Grant grant() {
            if (hasAllTenants && !tenants.contains(Grant.ALL_TENANTS)) {
                tenants.add(Grant.ALL_TENANTS);
            }
            final String meant = role.strip().toUpperCase(Locale.ROOT);
            Checks.check(
                    meant.matches("CALLER|OWNER|WORKER|OPERATOR"),
                    "--role must be caller, owner, worker or operator");
            Checks.check(
                    !tenants.isEmpty() || !meant.matches("CALLER|OWNER"),
                    "a caller or an owner needs --tenants");
            return Grant.of(
                    name,
                    PublicKey.parse(key),
                    KeyRole.valueOf(meant),
                    tenants.stream().map(String::strip).toArray(String[]::new));
        }

        @Override
        KeyOrder order() {
            return KeyOrder.add(grant());
        }

        @Override
        String outcome() {
            final String owned =
                    hasAllTenants ? "all tenants" : String.join(", ", grant().tenants());
            return name
                    + " is authorised as "
                    + word(grant().role())
                    + (owned.isEmpty() ? "" : " of " + owned);
        }
    }

    @Command(
            name = "rotate",
            description = {
                "Gives a holder a new key.",
                "The old key stays valid until 'berth keys withdraw NAME --replaced'."
            })
    static final class RotateCommand extends HolderCommand {
        @Parameters(index = "1", paramLabel = "KEY", description = KEY)
        private String key;

        @Mixin private ExpiryOption expiry;

        @Override
        Instant expires() {
            return expiry.time;
        }

        @Override
        KeyOrder order() {
            return KeyOrder.rotate(name, PublicKey.parse(key));
        }

        @Override
        String outcome() {
            return name
                    + " has the new key; replace the old key file with the new one, then run 'berth keys withdraw "
                    + name
                    + " --replaced'";
        }
    }

    @Command(
            name = "withdraw",
            description =
                    "Revokes a holder's keys permanently, and closes its sessions, open calls and bookings. It then fails if the holder may still serve.")
    static final class WithdrawCommand extends HolderCommand {
        @Option(
                names = "--replaced",
                description =
                        "Revoke only the keys that 'berth keys rotate' has replaced; the new key keeps working.")
        private boolean replaced;

        @Option(
                names = "--keep-certificates",
                description =
                        "Succeed although a front end's certificates stay valid, because its disk is erased.")
        private boolean keepsCertificates;

        @Override
        Optional<Failure> unfinished(final AdminSession cell, final AccessList before) {
            final Grant grant = before.current(name);
            if (replaced
                    || grant == null
                    || grant.role() != KeyRole.WORKER && !grant.isFrontEnd()) {
                return Optional.empty();
            }
            // A local cluster's processes share one disk with its CA.
            final boolean hasCertificates =
                    !keepsCertificates
                            && !connection.isLocal()
                            && ClusterTls.of(
                                            IngressEndpoints.addresses(
                                                    connection.handle().ingress()))
                                    .authorityFile()
                                    .isPresent();
            return Withdrawal.failureOf(grant, hasCertificates, cell.listWorkers());
        }

        @Override
        KeyOrder order() {
            return KeyOrder.withdraw(name, replaced);
        }

        @Override
        String outcome() {
            return (replaced ? "the replaced keys of " : "all keys of ") + name + " are revoked";
        }
    }

    @Command(
            name = "list",
            description = "Lists the cluster's public keys, and shows whether a key is required.")
    static final class ListCommand extends AdminCommand {
        @Override
        Map<String, ?> ask(final AdminSession cell) {
            final AdminKeys.Listing listing = cell.listKeys();
            final AccessList list = listing.list();
            final Map<String, Instant> expiries = expiries(cell);
            final Function<Grant, Instant> expiry =
                    grant -> grant.isWithdrawn() ? null : expiries.get(grant.key().toString());
            TextTable.of(list.grants())
                    .column("NAME", Grant::name)
                    .column("ROLE", grant -> word(grant.role()))
                    .column("TENANTS", grant -> String.join(",", grant.tenants()))
                    .column("STATE", grant -> word(grant.state()))
                    .column("KEY", Grant::key)
                    .column("EXPIRES", grant -> Objects.toString(expiry.apply(grant), ""))
                    .print(out);
            out.println(
                    list.isRequired()
                            ? "keys are required"
                            : "keys are not required; sessions without a key: "
                                    + listing.sessionsWithoutKey());
            return Map.of(
                    "keysRequired",
                    list.isRequired(),
                    "sessionsWithoutKey",
                    listing.sessionsWithoutKey(),
                    "keys",
                    list.grants().stream()
                            .map(grant -> report(grant, expiry.apply(grant)))
                            .toList());
        }

        /** The list must also work where the nodes' TCP ports are closed. */
        private Map<String, Instant> expiries(final AdminSession cell) {
            try {
                return KeyExpiries.read(new TenantDocuments(catalog(cell).storage));
            } catch (final IOException ex) {
                output.warn("cannot read when the keys expire: " + Errors.reason(ex));
                return Map.of();
            }
        }
    }

    @Command(
            name = "require",
            description = {
                "Requires a key for every session, and closes the sessions that have none.",
                "The command fails unless the cluster knows an operator's key.",
                "The front end of a local cluster is restarted if it did not require access keys before."
            })
    static final class RequireCommand extends AdminCommand implements ChangesCluster {
        @Option(names = "--undo", description = "Accept sessions without a key again.")
        private boolean undo;

        @Option(
                names = "--config",
                paramLabel = "FILE",
                description =
                        "If the operators' keys are lost: the settings file of the node on this host, whose cluster and key are "
                                + "used.")
        private Path config;

        @Override
        void check() {
            if (config != null) {
                connection.asNode(given(() -> NodeConfiguration.load(config)));
            }
        }

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            cell.changeKeys(KeyOrder.require(!undo));
            out.println(
                    undo
                            ? "keys are not required: anyone who can reach the cluster has full access"
                            : "keys are required");
            if (connection.isLocal()) {
                seeTo(connection.localCluster().frontEnds());
            } else if (!undo) {
                out.println(
                        "a front end without access keys still accepts every user of its host: run 'berth front-end add-key' there");
            }
            return Map.of("keysRequired", !undo);
        }

        private void seeTo(final LocalFrontEnds frontEnds) {
            if (frontEnds.processes().isEmpty()) {
                return;
            }
            if (!undo && frontEnds.requireAccessKeys()) {
                out.println("restarting the front end");
                frontEnds.start();
            }
            if (frontEnds.accessKeys() != null) {
                out.printf(
                        "the front end at %s %s for an access key: 'berth front-end add-key'%n",
                        frontEnds.url(0), undo ? "still asks" : "asks");
            }
        }
    }
}
