package io.berth.cluster;

import io.berth.schemas.protocol.ApplyPoolDecoder;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.ChangeFunctionDecoder;
import io.berth.schemas.protocol.ChangeKeysDecoder;
import io.berth.schemas.protocol.ChangeServerDecoder;
import io.berth.schemas.protocol.CreateFunctionDecoder;
import io.berth.schemas.protocol.DeleteFunctionDecoder;
import io.berth.schemas.protocol.DeployFunctionDecoder;
import io.berth.schemas.protocol.DrainWorkerDecoder;
import io.berth.schemas.protocol.EvacuateZoneDecoder;
import io.berth.schemas.protocol.ForgetWorkerDecoder;
import io.berth.schemas.protocol.InitialiseCellDecoder;
import io.berth.schemas.protocol.KeyChange;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.RaiseCellEpochDecoder;
import io.berth.schemas.protocol.RestoreZoneDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.ServerAction;
import io.berth.schemas.protocol.SetBookingsDecoder;
import io.berth.schemas.protocol.SetFeatureLevelDecoder;
import io.berth.schemas.protocol.SetIsolationDecoder;
import io.berth.schemas.protocol.SetLeaseDecoder;
import io.berth.schemas.protocol.SetMaxPayloadDecoder;
import io.berth.schemas.protocol.SetOutageDecoder;
import io.berth.schemas.protocol.SetPerSandboxDecoder;
import io.berth.schemas.protocol.SetPolicyDecoder;
import io.berth.schemas.protocol.SetStoragePolicyDecoder;
import io.berth.schemas.protocol.SetTenantDecoder;
import io.berth.schemas.protocol.SetTenantDocumentDecoder;
import io.berth.schemas.protocol.UndrainWorkerDecoder;
import io.berth.wire.KeyOrder;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageDecoderFlyweight;

/**
 * Describes an applied change for the audit log. Only the fields listed here appear, which keeps
 * secrets out. The texts go into snapshots, so they must be identical on all nodes.
 */
final class ChangeDescription {
    private static final long NONE_RESERVED = 0xFFFF_FFFFL;
    private static final int SHORT_DIGEST = 12;
    private static final int LONGEST_NOTE = 200;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final StringJoiner details = new StringJoiner(" ");
    private String action;
    private String tenant = "";
    private String target = "";

    private ChangeDescription(final byte[] message) {
        header.wrap(new UnsafeBuffer(message), 0);
    }

    /** Describes an accepted message. The version comes from the response, or is 0. */
    static ChangeDescription of(final byte[] message, final int version) {
        final ChangeDescription change = new ChangeDescription(message);
        if (!change.ofTenant(version) && !change.ofFleet()) {
            change.ofCluster();
        }
        return change;
    }

    String action() {
        return action;
    }

    String tenant() {
        return tenant;
    }

    String target() {
        return target;
    }

    String details() {
        return details.toString();
    }

    private boolean ofTenant(final int version) {
        switch (header.templateId()) {
            case CreateFunctionDecoder.TEMPLATE_ID -> {
                final CreateFunctionDecoder create = as(new CreateFunctionDecoder());
                name("deploy-function", create.tenant(), create.name());
                code(create.kind(), create.code(), create.labels());
                add("memoryMb", create.memoryMb());
                addMs("timeoutMs", create.timeoutNs());
                concurrency(create.reservedConcurrency(), create.provisionedConcurrency());
            }
            case DeployFunctionDecoder.TEMPLATE_ID -> {
                final DeployFunctionDecoder deploy = as(new DeployFunctionDecoder());
                name("deploy-function", deploy.tenant(), deploy.name());
                code(deploy.kind(), deploy.code(), deploy.labels());
                add("memoryMb", deploy.memoryMb());
                addMs("timeoutMs", deploy.timeoutNs());
                concurrency(deploy.reservedConcurrency(), deploy.provisionedConcurrency());
                if (header.version() >= DeployFunctionDecoder.publishSinceVersion()) {
                    add("perSandbox", deploy.perSandbox() == 0 ? "" : deploy.perSandbox());
                    add(
                            "bookings",
                            deploy.setsBookings() == BooleanType.TRUE ? deploy.bookingMode() : "");
                    add("publishedVersion", deploy.publish() == BooleanType.TRUE ? version : "");
                }
            }
            case DeleteFunctionDecoder.TEMPLATE_ID -> {
                final DeleteFunctionDecoder delete = as(new DeleteFunctionDecoder());
                name("delete-function", delete.tenant(), delete.name());
            }
            case ChangeFunctionDecoder.TEMPLATE_ID ->
                    versions(as(new ChangeFunctionDecoder()), version);
            case SetBookingsDecoder.TEMPLATE_ID -> {
                final SetBookingsDecoder set = as(new SetBookingsDecoder());
                name("set-bookings", set.tenant(), set.name());
                add("mode", set.mode());
            }
            case SetPerSandboxDecoder.TEMPLATE_ID -> {
                final SetPerSandboxDecoder set = as(new SetPerSandboxDecoder());
                name("set-per-sandbox", set.tenant(), set.name());
                add("perSandbox", set.perSandbox());
            }
            case SetTenantDecoder.TEMPLATE_ID -> {
                final SetTenantDecoder set = as(new SetTenantDecoder());
                name("set-tenant", set.tenant(), "");
                add("concurrency", set.concurrencyLimit());
                add("weight", set.weight());
                add("maxQueued", set.maxQueued());
                addQuota("memoryQuotaMb", set.memoryQuotaMb());
                addQuota("codeQuotaMb", set.codeQuotaMb());
            }
            case ChangeServerDecoder.TEMPLATE_ID -> server(as(new ChangeServerDecoder()));
            case ApplyPoolDecoder.TEMPLATE_ID -> pool(as(new ApplyPoolDecoder()));
            case SetIsolationDecoder.TEMPLATE_ID -> {
                final SetIsolationDecoder set = as(new SetIsolationDecoder());
                name("set-isolation", set.tenant(), "");
                add("isolation", set.requiresMicroVms() == BooleanType.FALSE ? "any" : "microvm");
            }
            case SetTenantDocumentDecoder.TEMPLATE_ID ->
                    document(as(new SetTenantDocumentDecoder()));
            default -> {
                return false;
            }
        }
        return true;
    }

    private void pool(final ApplyPoolDecoder pool) {
        final ApplyPoolDecoder.ServersDecoder servers = pool.servers();
        servers.forEach(ApplyPoolDecoder.ServersDecoder::sbeSkip);
        final ApplyPoolDecoder.TeamsDecoder teams = pool.teams();
        teams.forEach(ApplyPoolDecoder.TeamsDecoder::sbeSkip);
        name("apply-pool", pool.tenant(), pool.name());
        add("servers", servers.count());
        add("teams", teams.count());
        pool.skipExpected();
        add("document", startOf(pool.document(), SHORT_DIGEST));
    }

    private void server(final ChangeServerDecoder change) {
        name(
                change.action() == ServerAction.ATTACH_ADDRESS
                        ? "attach-address"
                        : change.action().name().toLowerCase(Locale.ROOT) + "-server",
                change.tenant(),
                change.name());
        add("server", change.address());
        if (change.action() == ServerAction.ATTACH) {
            add("slots", change.slots());
            add("health", change.check());
            if (change.optionsLength() > 0) {
                add("options", change.options());
            }
        }
    }

    /** Adds a quota unless it is SBE's null value, which means unchanged or an older message. */
    private void addQuota(final String name, final long mb) {
        if (mb != SetTenantDecoder.memoryQuotaMbNullValue()) {
            add(name, mb);
        }
    }

    /** The note is the sender's claim, so it cannot choose the action or imitate other details. */
    private void document(final SetTenantDocumentDecoder set) {
        name("set-tenant-document", set.tenant(), "");
        set.skipExpected();
        add("document", startOf(set.document(), SHORT_DIGEST));
        add("note", startOf(set.note().replaceAll("[^A-Za-z0-9:/._-]", "?"), LONGEST_NOTE));
    }

    private static String startOf(final String text, final int length) {
        return text.substring(0, Math.min(text.length(), length));
    }

    private void versions(final ChangeFunctionDecoder change, final int newest) {
        name("", change.tenant(), change.name());
        final String alias = change.alias();
        if (!alias.isEmpty() || change.version() != 0) {
            target += ":" + (alias.isEmpty() ? change.version() : alias);
        }
        switch (change.action()) {
            case PUBLISH -> {
                action = "publish-version";
                add("version", newest);
            }
            case SET_ALIAS -> {
                action = "set-alias";
                add("version", change.version());
                if (change.secondVersion() != 0) {
                    add("secondVersion", change.secondVersion());
                    add("secondWeightPpm", change.secondWeight());
                }
            }
            case PROVISION -> {
                action = "set-provisioned";
                add("provisioned", change.provisioned());
            }
            case ROLL_BACK -> action = "roll-back";
            case DELETE -> action = alias.isEmpty() ? "delete-version" : "delete-alias";
            default -> action = "set-metadata";
        }
    }

    private boolean ofFleet() {
        switch (header.templateId()) {
            case DrainWorkerDecoder.TEMPLATE_ID ->
                    name("drain-worker", "", as(new DrainWorkerDecoder()).worker());
            case UndrainWorkerDecoder.TEMPLATE_ID ->
                    name("undrain-worker", "", as(new UndrainWorkerDecoder()).worker());
            case ForgetWorkerDecoder.TEMPLATE_ID ->
                    name("forget-worker", "", as(new ForgetWorkerDecoder()).worker());
            case EvacuateZoneDecoder.TEMPLATE_ID ->
                    name("evacuate-zone", "", "" + as(new EvacuateZoneDecoder()).zone());
            case RestoreZoneDecoder.TEMPLATE_ID ->
                    name("restore-zone", "", "" + as(new RestoreZoneDecoder()).zone());
            default -> {
                return false;
            }
        }
        return true;
    }

    private void ofCluster() {
        action = "set-policy";
        switch (header.templateId()) {
            case ChangeKeysDecoder.TEMPLATE_ID -> keys(KeyOrder.read(as(new ChangeKeysDecoder())));
            case SetPolicyDecoder.TEMPLATE_ID -> policy(as(new SetPolicyDecoder()));
            case SetLeaseDecoder.TEMPLATE_ID ->
                    addMs("leaseMs", as(new SetLeaseDecoder()).leaseNs());
            case SetOutageDecoder.TEMPLATE_ID ->
                    addMs("outageMs", as(new SetOutageDecoder()).outageNs());
            case SetMaxPayloadDecoder.TEMPLATE_ID ->
                    add("maxPayloadBytes", as(new SetMaxPayloadDecoder()).maxPayloadLength());
            case SetStoragePolicyDecoder.TEMPLATE_ID -> {
                final SetStoragePolicyDecoder set = as(new SetStoragePolicyDecoder());
                add("snapshotLogBytes", set.snapshotLogBytes());
                addMs("snapshotIntervalMs", set.snapshotIntervalNs());
                add("keptLogBytes", set.keptLogBytes());
            }
            case SetFeatureLevelDecoder.TEMPLATE_ID -> {
                action = "set-feature-level";
                add("level", as(new SetFeatureLevelDecoder()).featureLevel());
            }
            case RaiseCellEpochDecoder.TEMPLATE_ID -> {
                action = "raise-epoch";
                final long epoch = as(new RaiseCellEpochDecoder()).cellEpoch();
                add("epoch", epoch == 0 ? "next" : epoch);
            }
            case InitialiseCellDecoder.TEMPLATE_ID -> action = "initialise-cluster";
            default -> action = "message-" + header.templateId();
        }
    }

    private void keys(final KeyOrder order) {
        target = order.name();
        action =
                switch (order.change()) {
                    case ADD -> "add-key";
                    case ROTATE -> "rotate-key";
                    case WITHDRAW -> "withdraw-key";
                    case WITHDRAW_REPLACED -> "withdraw-replaced-keys";
                    case REQUIRE -> "require-keys";
                    default -> "stop-requiring-keys";
                };
        if (order.change() == KeyChange.ADD) {
            add("role", order.role());
            add("tenants", order.tenants().replace('\n', ','));
        }
        if (order.change() == KeyChange.ADD || order.change() == KeyChange.ROTATE) {
            add("publicKey", order.key());
        }
    }

    private void policy(final SetPolicyDecoder set) {
        add("placement", set.placement());
        add("keepAlive", set.keepAlive());
        add("bestOf", set.bestOf());
        add("highLoadPermille", set.highLoadPermille());
        add("unreservedFloor", set.unreservedFloor());
        add("scaleUpSize", set.scaleUpSize());
        addMs("scaleUpPeriodMs", set.scaleUpPeriodNs());
        add("provisionSize", set.provisionSize());
        addMs("provisionPeriodMs", set.provisionPeriodNs());
        add("quantumMb", set.quantumMb());
        addMs("standingQueueMs", set.standingQueueNs());
        add("suspectFailures", set.suspectFailures());
        addMs("suspectMs", set.suspectNs());
    }

    /** Adds the code. A process function's code is a manifest digest, shortened to a prefix. */
    private void code(final SandboxKind kind, final String code, final String labels) {
        add("kind", kind);
        add("code", kind == SandboxKind.PROCESS ? startOf(code, SHORT_DIGEST) : code);
        add("labels", labels);
    }

    private void concurrency(final long reserved, final long provisioned) {
        add("reserved", reserved == NONE_RESERVED ? "" : reserved);
        add("provisioned", provisioned == 0 ? "" : provisioned);
    }

    private void name(final String what, final String ofTenant, final String ofTarget) {
        action = what;
        tenant = ofTenant;
        target = ofTarget;
    }

    private void addMs(final String name, final long ns) {
        add(name, TimeUnit.NANOSECONDS.toMillis(ns));
    }

    private void add(final String name, final Object value) {
        final String text =
                value instanceof Enum<?> choice
                        ? choice.name().toLowerCase(Locale.ROOT).replace('_', '-')
                        : value.toString();
        if (!text.isEmpty()) {
            details.add(name + '=' + text);
        }
    }

    private <T extends MessageDecoderFlyweight> T as(final T decoder) {
        decoder.wrap(
                header.buffer(),
                MessageHeaderDecoder.ENCODED_LENGTH,
                header.blockLength(),
                header.version());
        return decoder;
    }
}
