package io.berth.catalog;

import io.berth.client.AdminReply;
import io.berth.client.AdminVersions;
import io.berth.client.DeployOptions;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.client.Handovers;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.function.Supplier;

/**
 * One command that changes a function, together with its notes, if it is unchanged since it was
 * read.
 */
public interface Change {
    Change NOTES = AdminVersions::setDocument;
    Change PUBLISH = AdminVersions::publish;

    AdminReply make(AdminVersions cluster, FunctionVersions read);

    /** Runs {@code make}, and first starts the sandboxes to which the change moves traffic. */
    default AdminReply handOver(
            final Handovers handovers,
            final FunctionVersions read,
            final Supplier<AdminReply> make) {
        return redeploys() && read.exists()
                ? handovers.ofFunction(read.tenant(), read.name(), make)
                : make.get();
    }

    /** Returns whether {@code $LATEST} may get another manifest. */
    default boolean redeploys() {
        return false;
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
        public AdminReply handOver(
                final Handovers handovers,
                final FunctionVersions read,
                final Supplier<AdminReply> make) {
            handovers.beforeAlias(read, alias, route);
            return make.get();
        }
    }

    /** See {@link AdminVersions#rollBack}. A second one would undo the first, so never retry it. */
    record RollBack(Qualifier what) implements Change {
        @Override
        public AdminReply make(final AdminVersions cluster, final FunctionVersions read) {
            return cluster.rollBack(read, what);
        }

        @Override
        public AdminReply handOver(
                final Handovers handovers,
                final FunctionVersions read,
                final Supplier<AdminReply> make) {
            if (what.isAlias()) {
                handovers.beforeRollback(read, what);
            }
            return Change.super.handOver(handovers, read, make);
        }

        @Override
        public boolean redeploys() {
            return !what.isAlias();
        }
    }
}
