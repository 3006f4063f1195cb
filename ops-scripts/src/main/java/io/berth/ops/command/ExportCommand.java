package io.berth.ops.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.aws.FunctionName;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.FunctionOptions;
import io.berth.ops.pools.PoolSpec;
import io.berth.ops.pools.PoolText;
import io.berth.ops.pools.StoredPool;
import io.berth.ops.routes.RouteSettings;
import io.berth.routes.HttpRoute;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code berth export}. */
@Command(
        name = "export",
        description =
                "Prints the file of a pool for 'berth apply', also if other commands have built it. Needs an operator's key.")
public final class ExportCommand extends AdminCommand {
    @Mixin private FunctionOptions function;

    @Override
    Map<String, ?> ask(final AdminSession cell) {
        function.resolve(cell);
        cell.describeFunction(function.tenant(), function.name());
        final PoolSpec pool;
        try {
            pool =
                    new StoredPool(
                                    catalog(cell),
                                    new FunctionName(function.tenant(), function.name()),
                                    new ServerList(cell, function.tenant(), function.name())
                                            ::readAsOperator)
                            .spec();
        } catch (final IOException ex) {
            throw new Failure("cannot read the routes: " + Errors.reason(ex), ex);
        }
        pool.routes()
                .values()
                .forEach(routes -> routes.forEach(route -> requireExact(pool, route)));
        final String text = new PoolText(pool).file();
        out.writeBytes(text.getBytes(UTF_8));
        Checks.resultWritten(out);
        return Map.of("file", text);
    }

    /**
     * A route can keep the authorizer of a deleted application, which the file must not turn into a
     * weaker one.
     */
    private static void requireExact(final PoolSpec pool, final HttpRoute route) {
        if (!RouteSettings.read(pool.tenant(), pool.name(), route.key(), RouteSettings.of(route))
                .equals(route)) {
            throw new Failure(
                    "the route "
                            + route.key()
                            + " has settings that a file cannot hold: add it again with 'berth routes add' and all its options");
        }
    }
}
