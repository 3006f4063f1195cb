package io.berth.catalog;

import io.berth.client.AdminReply;
import io.berth.client.AdminVersions;
import io.berth.client.DeployOptions;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.client.Handovers;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;

/**
 * One command that changes a function, together with its notes, if it is unchanged since it was
 * read.
 */
public interface Change {
    Change NOTES = AdminVersions::setDocument;
    Change PUBLISH = AdminVersions::publish;

    AdminReply make(AdminVersions cluster, FunctionVersions read);

    /** Starts the sandboxes to which the change moves the calls of an alias. */
    default void prepare(final Handovers handovers, final FunctionVersions read) {}

    /** Returns whether {@code $LATEST} may get another manifest. */
    default boolean redeploys() {
        return false;
    }

    /** Returns whether it may create a version. */
    default boolean publishes() {
        return this == PUBLISH;
    }

    static Change provision(final Qualifier of, final int sandboxes) {
        return (cluster, read) -> cluster.provision(read, of, sandboxes);
    }

    /** Creates the function or replaces its settings. */
    record Deploy(FunctionSettings settings, DeployOptions options) implements Change {
        public Deploy(final FunctionSettings settings) {
            this(settings, DeployOptions.NONE);
        }

        @Override
        public AdminReply make(final AdminVersions cluster, final FunctionVersions read) {
            return cluster.deploy(read, settings, options);
        }

        @Override
        public boolean publishes() {
            return options.publish();
        }

        @Override
        public boolean redeploys() {
            return true;
        }
    }

    /** Creates or moves an alias. */
    record SetAlias(String alias, Route route) implements Change {
        @Override
        public AdminReply make(final AdminVersions cluster, final FunctionVersions read) {
            return cluster.setAlias(read, alias, route);
        }

        @Override
        public void prepare(final Handovers handovers, final FunctionVersions read) {
            handovers.beforeAlias(read, alias, route);
        }
    }

    /** See {@link AdminVersions#rollBack}. A second one would undo the first, so never retry it. */
    record RollBack(Qualifier what) implements Change {
        @Override
        public AdminReply make(final AdminVersions cluster, final FunctionVersions read) {
            return cluster.rollBack(read, what);
        }

        @Override
        public void prepare(final Handovers handovers, final FunctionVersions read) {
            if (what.isAlias()) {
                handovers.beforeRollback(read, what);
            }
        }

        @Override
        public boolean redeploys() {
            return !what.isAlias();
        }
    }
}
