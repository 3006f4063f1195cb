package io.berth.placement.message;

import io.berth.migration.LevelRule;
import io.berth.placement.LogEntries;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.schemas.protocol.FunctionRouteEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.VersionPageEncoder;
import io.berth.wire.Qualifier;
import io.berth.wire.RecordFields;
import io.berth.wire.Route;
import org.agrona.MutableDirectBuffer;

/** Requests and responses that concern versions and aliases. */
public final class VersionMessages {
    private VersionMessages() {}

    /**
     * A change's sender, the function revision it is based on, and its metadata document's hash.
     */
    public record Guard(
            long sessionId, long correlationId, long functionId, long revision, String document) {
        StateDigest addTo(final StateDigest digest) {
            return digest.add(sessionId)
                    .add(correlationId)
                    .add(functionId)
                    .add(revision)
                    .add(document);
        }
    }

    /** Changes an alias or, if {@code alias} is empty, the version that the route names. */
    public record ChangeFunction(
            FunctionAction action,
            Route route,
            int provisioned,
            String tenant,
            String name,
            String alias,
            Guard guard)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            guard.addTo(log.begin(233, timestampNs)).add(action.value()).add(provisioned);
            add(log.digest, route).add(tenant).add(name).add(alias);
            log.core.versions.change(this);
        }
    }

    /**
     * Atomically creates or updates a function, if it has not changed since the sender read it.
     *
     * @param perSandbox 0 leaves the number of calls per sandbox unchanged.
     * @param bookings null leaves the booking mode unchanged.
     */
    public record DeployFunction(
            FunctionSettings settings,
            Guard guard,
            int perSandbox,
            BookingMode bookings,
            boolean publish,
            boolean isolatesTenantIds)
            implements IngressMessage {
        /** Creates the message with only the fields of feature level 3. */
        public DeployFunction(
                final FunctionSettings settings,
                final Guard guard,
                final int perSandbox,
                final BookingMode bookings,
                final boolean publish) {
            this(settings, guard, perSandbox, bookings, publish, false);
        }

        /** Creates the message with only the fields of feature level 2. */
        public DeployFunction(final FunctionSettings settings, final Guard guard) {
            this(settings, guard, 0, null, false);
        }

        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            OperatorRequests.add(guard.addTo(log.begin(234, timestampNs)), settings);
            if (log.core.state.level.has(LevelRule.DEPLOY_OPTIONS)) {
                log.digest
                        .add(perSandbox)
                        .add(bookings == null ? -1 : bookings.value())
                        .add(publish);
            }
            if (isolatesTenantIds) {
                log.digest.add(true);
            }
            log.core.versions.deploy(this);
        }
    }

    /** Lists versions and aliases of a function from a cursor on. */
    public record ListVersions(
            long sessionId, long correlationId, long cursor, String tenant, String name)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(235, timestampNs).add(sessionId).add(correlationId).add(cursor);
            log.digest.add(tenant).add(name);
            log.core.versions.list(this);
        }
    }

    /** Asks which function or versions receive the calls to a name. */
    public record ResolveRoute(long sessionId, long correlationId, String tenant, String name)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(230, timestampNs).add(sessionId).add(correlationId).add(tenant).add(name);
            log.core.operators.send(
                    log.core.aliases.resolve(tenant, name), sessionId, correlationId);
        }
    }

    /** The function, or the two weighted versions, that receive the calls to a name. */
    public static final class FunctionRoute extends OperatorMessages.OperatorMessage {
        public long functionId;
        public long secondFunctionId;
        public long aliasOf;
        public int version;
        public int secondVersion;
        public int secondWeight;
        public RejectReason reason;

        public FunctionRoute() {
            super(231);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(functionId).add(secondFunctionId).add(aliasOf).add(version);
            digest.add(secondVersion).add(secondWeight).add(reason.value());
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return new FunctionRouteEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .correlationId(correlationId)
                    .functionId(functionId)
                    .secondFunctionId(secondFunctionId)
                    .aliasOf(aliasOf)
                    .version(version)
                    .secondVersion(secondVersion)
                    .secondWeight(secondWeight)
                    .reason(reason)
                    .encodedLength();
        }
    }

    /** A page that lists a function, its versions and its aliases. */
    public static final class VersionPage extends OperatorPages.Page<Qualifier> {
        public long functionId;
        public long revision;
        public int nextVersion;
        public String formerCode = "";
        public String document = "";

        public VersionPage() {
            super(236);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(reason.value()).add(nextCursor).add(functionId).add(revision);
            digest.add(nextVersion).add(formerCode).add(document);
            for (final Qualifier one : items) {
                add(digest, one.route()).add(one.name()).add(one.provisioned());
                digest.add(one.changedAtNs()).add(one.madeAtRevision()).add(one.hasFormer());
            }
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            final VersionPageEncoder page =
                    new VersionPageEncoder()
                            .wrapAndApplyHeader(buffer, 0, header)
                            .correlationId(correlationId)
                            .functionId(functionId)
                            .revision(revision)
                            .nextCursor(nextCursor)
                            .nextVersion(nextVersion)
                            .reason(reason);
            final VersionPageEncoder.QualifiersEncoder to = page.qualifiersCount(items.size());
            for (final Qualifier one : items) {
                RecordFields.write(one.route(), to.next())
                        .changedAtNs(one.changedAtNs())
                        .madeAtRevision(one.madeAtRevision())
                        .provisioned(one.provisioned())
                        .hasFormer(bool(one.hasFormer()))
                        .name(one.name());
            }
            return page.formerCode(formerCode).document(document).encodedLength();
        }
    }

    private static StateDigest add(final StateDigest digest, final Route route) {
        return digest.add(route.version()).add(route.secondVersion()).add(route.secondWeight());
    }
}
