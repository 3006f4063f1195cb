package io.berth.ops.code;

import io.berth.catalog.LayerCatalog;
import io.berth.code.BadCode;
import io.berth.code.CodeClient;
import io.berth.code.Layer;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.cell.AdminSession;
import java.io.IOException;
import java.util.List;

/** A cluster's {@link LayerCatalog}, with its failures as the errors of a command. */
public final class ClusterLayers {
    private final LayerCatalog catalog;

    /** A blocking use of the catalog. */
    public interface Use<T> {
        T of(LayerCatalog catalog) throws IOException;
    }

    public ClusterLayers(final AdminSession cell, final CodeClient nodes) {
        catalog = new LayerCatalog(cell.tenantStorage(nodes));
    }

    /** Resolves a function's layers; see {@link LayerCatalog#resolve}. */
    public List<Layer> resolve(
            final String tenant, final List<String> names, final List<Layer> current) {
        return use("read the layers", layers -> layers.resolve(tenant, names, current));
    }

    /** {@code what} completes the phrase "cannot …" in an error message. */
    public <T> T use(final String what, final Use<T> use) {
        try {
            return use.of(catalog);
        } catch (final BadCode ex) {
            throw new UserError(ex.getMessage(), ex);
        } catch (final IOException ex) {
            throw new Failure("cannot " + what + ": " + Errors.reason(ex), ex);
        }
    }
}
