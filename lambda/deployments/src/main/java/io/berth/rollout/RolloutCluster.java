package io.berth.rollout;

import io.berth.client.FunctionVersions;
import io.berth.control.activity.Activity;
import io.berth.control.requests.HttpActivity;
import io.berth.control.requests.HttpQuery;
import io.berth.wire.Route;
import java.util.function.BooleanSupplier;

/**
 * One function in a cluster, and the time. A request that fails throws {@link
 * io.berth.errors.Failure}, and may still have taken effect.
 */
public interface RolloutCluster {
    FunctionVersions versions();

    /** Returns false, and changes nothing, if the function has changed since it was read. */
    boolean setAlias(FunctionVersions read, String alias, Route route);

    Activity activity();

    /** Returns the figures of the function's routes and URLs, from {@link HttpQuery#ask}. */
    HttpActivity httpActivity();

    long nowNs();

    /** Waits until new figures can be expected, or the condition holds. */
    void pause(BooleanSupplier isOver);
}
