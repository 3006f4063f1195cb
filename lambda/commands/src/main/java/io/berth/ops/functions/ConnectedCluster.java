package io.berth.ops.functions;

import io.berth.catalog.Change;
import io.berth.catalog.ChangeRejected;
import io.berth.client.AdminClient;
import io.berth.client.FunctionVersions;
import io.berth.concurrent.Await;
import io.berth.control.AnyNode;
import io.berth.control.activity.Activity;
import io.berth.control.activity.ActivityQuery;
import io.berth.control.requests.HttpActivity;
import io.berth.control.requests.HttpQuery;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.rollout.RolloutCluster;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.Route;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/** A function in a real cluster. A failed session is replaced by the next request. One thread. */
public final class ConnectedCluster implements RolloutCluster, AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Supplier<AdminSession> connect;
    private final AnyNode nodes;
    private final String tenant;
    private final String function;
    private AdminSession session;

    public ConnectedCluster(
            final Supplier<AdminSession> connect,
            final AnyNode nodes,
            final String tenant,
            final String function) {
        this.connect = connect;
        this.nodes = nodes;
        this.tenant = tenant;
        this.function = function;
    }

    @Override
    public FunctionVersions versions() {
        return ask("list versions", client -> client.versions().read(tenant, function));
    }

    @Override
    public boolean setAlias(final FunctionVersions read, final String alias, final Route route) {
        try {
            session().catalog(warning -> {}).apply(read, new Change.SetAlias(alias, route));
            return true;
        } catch (final Failure ex) {
            if (ex instanceof final ChangeRejected rejected
                    && rejected.reason == RejectReason.ALREADY_EXISTS) {
                return false;
            }
            close();
            throw ex;
        }
    }

    /** Returns the timeout of a published version's calls. */
    public Duration timeoutOf(final FunctionVersions read, final int version) {
        return Duration.ofNanos(
                session().describeFunction(tenant, read.nameOf(version)).settings().timeoutNs());
    }

    private <T> T ask(final String what, final Function<AdminClient, T> request) {
        try {
            return session().ask(what, request);
        } catch (final Failure ex) {
            close();
            throw ex;
        }
    }

    private AdminSession session() {
        if (session == null) {
            session = connect.get();
        }
        return session;
    }

    @Override
    public Activity activity() {
        try {
            return new ActivityQuery(tenant, function).ask(nodes);
        } catch (final IOException ex) {
            throw new Failure(
                    "cannot get the function's figures from a node over TCP: " + ex.getMessage(),
                    ex);
        }
    }

    @Override
    public HttpActivity httpActivity() {
        try {
            return new HttpQuery(tenant, function).ask(nodes);
        } catch (final IOException ex) {
            throw new Failure(
                    "cannot get the function's HTTP figures from the leader over TCP: "
                            + ex.getMessage(),
                    ex);
        }
    }

    @Override
    public long nowNs() {
        return System.nanoTime();
    }

    @Override
    public void pause(final BooleanSupplier isOver) {
        Await.until(INTERVAL, isOver);
    }

    @Override
    public void close() {
        CloseHelper.quietClose(session);
        session = null;
    }
}
