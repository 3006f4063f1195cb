package io.berth.front.control;

import io.berth.catalog.LayerCatalog;
import io.berth.catalog.TenantStorage;
import io.berth.client.AdminClient;
import io.berth.code.BadCode;
import io.berth.code.LayerName;
import io.berth.front.cell.CellClients;
import io.berth.front.http.CurrentRequest;
import io.berth.front.http.LambdaError;
import java.io.IOException;
import java.util.function.Function;

/** The cluster's {@link LayerCatalog}, with its failures as Lambda's errors. Thread-safe. */
final class Layers {
    private final LayerCatalog catalog;

    /** A blocking use of the catalog. */
    interface Use<T> {
        T of(LayerCatalog catalog) throws IOException;
    }

    Layers(final CellClients cell) {
        catalog = new LayerCatalog(storageOf(cell));
    }

    static TenantStorage storageOf(final CellClients cell) {
        return TenantStorage.of(cell.codeClient(), adminOf(cell));
    }

    private static TenantStorage.Admin adminOf(final CellClients cell) {
        return new TenantStorage.Admin() {
            @Override
            public <T> T ask(final Function<AdminClient, T> request) {
                return cell.ask(request);
            }

            @Override
            public <T> T change(final Function<AdminClient, T> request) {
                final String accessKeyId = CurrentRequest.accessKeyId();
                return cell.ask(admin -> admin.onBehalfOf(accessKeyId, () -> request.apply(admin)));
            }
        };
    }

    <T> T use(final Use<T> use) {
        try {
            return use.of(catalog);
        } catch (final BadCode ex) {
            throw errorOf(ex);
        } catch (final IOException ex) {
            throw Documents.failure(ex);
        }
    }

    /** Parses a name, a name with a version, or an ARN. */
    static LayerName parse(final String text) {
        try {
            return LayerName.parse(text);
        } catch (final BadCode ex) {
            throw errorOf(ex);
        }
    }

    private static LambdaError errorOf(final BadCode ex) {
        return ex instanceof LayerName.Foreign
                ? LambdaError.denied(ex.getMessage())
                : LambdaError.invalidParameter(ex.getMessage());
    }
}
