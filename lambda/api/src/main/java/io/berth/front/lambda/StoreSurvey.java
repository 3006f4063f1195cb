package io.berth.front.lambda;

import io.berth.concurrent.TenantPool;
import io.berth.config.IngressEndpoints;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.EventStoreAddress;
import io.berth.events.wire.Operation;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Finds out how the event store's members are doing. Blocking and thread-safe. */
final class StoreSurvey {
    private static final int LIMIT_MS = 2_000;
    private static final int THREADS = 16;

    private final AnyNode nodes;
    private final TenantPool threads = new TenantPool("berth-front-members", THREADS);
    private String storeIngress;
    private List<ControlChannel> storeMembers;

    /** A member of the event store. */
    record Member(String name, Role role) {}

    /** How a member responds to a request that only its leader serves. */
    enum Role {
        LEADER,
        FOLLOWER,
        SILENT
    }

    StoreSurvey(final AnyNode nodes) {
        this.nodes = nodes;
    }

    /** Returns none if the cluster has no event store. */
    List<Member> ask(final String tenant) throws IOException {
        final Optional<EventStoreAddress> store = EventStoreAddress.ask(nodes);
        return store.isPresent() ? members(tenant, store.get().ingress()) : List.of();
    }

    private List<Member> members(final String tenant, final String ingress) {
        final List<CompletableFuture<Role>> roles = new ArrayList<>();
        for (final ControlChannel member : channelsTo(ingress)) {
            roles.add(
                    CompletableFuture.supplyAsync(() -> roleOf(member, tenant), threads.of(tenant))
                            .completeOnTimeout(Role.SILENT, LIMIT_MS, TimeUnit.MILLISECONDS));
        }
        final String[] endpoints = IngressEndpoints.parse(ingress).split(",");
        final List<Member> members = new ArrayList<>();
        for (int i = 0; i < roles.size(); i++) {
            members.add(
                    new Member(
                            "member " + endpoints[i].replaceFirst("=.*", ""), roles.get(i).join()));
        }
        return members;
    }

    /** A channel keeps its login, so the channels last as long as the members' addresses do. */
    private synchronized List<ControlChannel> channelsTo(final String ingress) {
        if (!ingress.equals(storeIngress)) {
            storeMembers = nodes.at(ingress).learn(ingress);
            storeIngress = ingress;
        }
        return storeMembers;
    }

    /** The store's own status needs an operator's key, so this uses a small query of the tenant. */
    private static Role roleOf(final ControlChannel member, final String tenant) {
        final String request = ControlChannel.request(Operation.BROKERS.path(), "tenant", tenant);
        try (InputStream in = member.open(request, null, LIMIT_MS)) {
            in.readNBytes(ControlJson.MAX_BYTES);
            return Role.LEADER;
        } catch (final IOException failure) {
            return ControlException.is(failure, ControlException.BUSY)
                    ? Role.FOLLOWER
                    : Role.SILENT;
        }
    }
}
