package io.berth.deploy;

import io.berth.catalog.Change;
import io.berth.catalog.ChangeRejected;
import io.berth.catalog.FunctionFiles;
import io.berth.client.FunctionVersions;
import io.berth.concurrent.Await;
import io.berth.control.activity.Activity;
import io.berth.control.activity.ActivityQuery;
import io.berth.control.requests.HttpActivity;
import io.berth.control.requests.HttpQuery;
import io.berth.rollout.RolloutCluster;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.Route;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** One function for a rollout that takes turns with others at the deployment's connection. */
record SharedConnection(AppCluster cluster, Lock turn, String function, Duration interval)
        implements RolloutCluster {
    <T> T inTurn(final Supplier<T> request) {
        turn.lock();
        try {
            return request.get();
        } finally {
            turn.unlock();
        }
    }

    @Override
    public FunctionVersions versions() {
        return inTurn(() -> cluster.function(function).versions());
    }

    @Override
    public boolean setAlias(final FunctionVersions read, final String alias, final Route route) {
        try {
            inTurn(() -> cluster.catalog.apply(read, new Change.SetAlias(alias, route)));
            return true;
        } catch (final ChangeRejected ex) {
            if (ex.reason == RejectReason.ALREADY_EXISTS) {
                return false;
            }
            throw ex;
        }
    }

    @Override
    public Activity activity() {
        return figures(
                () -> new ActivityQuery(cluster.tenant, function).ask(cluster.catalog.nodes));
    }

    @Override
    public HttpActivity httpActivity() {
        return figures(() -> new HttpQuery(cluster.tenant, function).ask(cluster.catalog.nodes));
    }

    private <T> T figures(final FunctionFiles.Access<T> query) {
        return inTurn(() -> FunctionFiles.access(query));
    }

    @Override
    public long nowNs() {
        return System.nanoTime();
    }

    @Override
    public void pause(final BooleanSupplier isOver) {
        Await.until(interval, isOver);
    }
}
