package io.berth.front;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.errors.Errors;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Routes;
import io.berth.front.invoke.InvokeRoutes;
import io.berth.front.page.DetailsRoute;
import io.berth.front.page.PageRoutes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Stands in for the Lambda platform, and tells those who need it which package has it. */
final class NoPlatform implements FrontExtension, FrontExtension.Platform {
    /** The paths of Lambda's API, which start with a date, of Scheduler, and of the console. */
    private static final Pattern PATHS =
            Pattern.compile(
                    "/(\\d{4}-\\d\\d-\\d\\d|schedules|schedule-groups|tags|berth/events)(/.*)?"
                            + "|/page/(applications|events|failures|logs|payload|replay|triggers|usage)");

    @Override
    public FrontExtension configured(final ProcessProperties properties) {
        for (final String name : List.of("registries", "origins", "ca", "logins")) {
            final String key = "berth.front.image." + name;
            if (!properties.text(key, "").isEmpty()) {
                throw new ConfigurationException(Errors.needsPlatform(key));
            }
        }
        return this;
    }

    @Override
    public Platform start(final Parts parts) {
        return this;
    }

    @Override
    public void addTo(final Routes routes) {
        routes.add("*", "/*", NoPlatform::refuse)
                .forTarget(NoPlatform::isForPlatform)
                .open()
                .admittedBy(NoPlatform::refuse);
    }

    /** CloudWatch Logs and STS share the console's path. */
    private static boolean isForPlatform(final Request request) {
        return request.rawPath().equals("/")
                ? request.method().equals("POST") || request.query("Action") != null
                : PATHS.matcher(request.rawPath()).matches();
    }

    private static <T> CompletableFuture<T> refuse(final Request request) {
        // An SDK would retry a 501, and its user might take a 404 for a missing function.
        throw new LambdaError(
                400,
                "UnknownOperationException",
                Errors.needsPlatform(request.method() + " " + request.rawPath()));
    }

    @Override
    public InvokeRoutes.EventHandler events() {
        return (request, call) -> {
            throw LambdaError.invalidParameter(Errors.needsPlatform("The invocation type Event"));
        };
    }

    @Override
    public DetailsRoute.Code code() {
        return (function, settings, json) -> {};
    }

    @Override
    public PageRoutes.StoreMembers storeMembers() {
        return tenant -> List.of();
    }

    @Override
    public void close() {}
}
