package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.Change;
import io.berth.catalog.ChangeRejected;
import io.berth.catalog.StoredFunction;
import io.berth.catalog.TenantIsolationMode;
import io.berth.client.AdminClient;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.Manifests;
import io.berth.json.Json;
import io.berth.packaging.Archive;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.Qualifier;
import java.time.Instant;

/** The Lambda API routes for reserved and provisioned concurrency and for account settings. */
final class ConcurrencyRoutes {
    private static final String RESERVED_PATH = "/2017-10-31/functions/{name}/concurrency";
    private static final String PROVISIONED_PATH =
            "/2019-09-30/functions/{name}/provisioned-concurrency";
    private static final String RESERVED = "ReservedConcurrentExecutions";
    private static final String PROVISIONED = "ProvisionedConcurrentExecutions";
    private static final String SINCE = "ProvisionedSince";

    /** The concurrency limit to report for a tenant that the cluster does not know yet. */
    private static final long DEFAULT_CONCURRENCY = 1_000;

    /** Lambda's code storage limit, which is reported for tenants without a code quota. */
    private static final long LAMBDAS_CODE_BYTES = 75L << 30;

    private final Catalog catalog;
    private final FunctionLists lists;

    ConcurrencyRoutes(final Catalog catalog, final FunctionLists lists) {
        this.catalog = catalog;
        this.lists = lists;
    }

    void addTo(final Routes routes) {
        routes.addBlocking("PUT", RESERVED_PATH, this::reserve);
        routes.addBlocking("DELETE", RESERVED_PATH, this::unreserve);
        routes.addBlocking("GET", "/2019-09-30/functions/{name}/concurrency", this::getReserved);
        routes.addBlocking("PUT", PROVISIONED_PATH, this::provision);
        routes.addBlocking("DELETE", PROVISIONED_PATH, this::unprovision);
        routes.addBlocking("GET", PROVISIONED_PATH, this::getProvisioned);
        routes.addBlocking("GET", "/2016-08-19/account-settings", this::account);
    }

    private Response reserve(final Request request) {
        final int slots =
                Input.of(request).require(RESERVED).number(RESERVED, 0, Integer.MAX_VALUE);
        setReserved(request, slots);
        return Response.json(200, reserved(slots));
    }

    private Response unreserve(final Request request) {
        setReserved(request, FunctionSettings.NONE_RESERVED);
        return Response.empty(204);
    }

    private void setReserved(final Request request, final long slots) {
        final FunctionName name = NameParser.of(request);
        if (name.qualifier() != null) {
            throw LambdaError.invalidParameter(
                    "This operation is permitted on Lambda functions only. Aliases and versions do not support this operation. "
                            + "Please specify either a function name or an unqualified function ARN.");
        }
        try {
            catalog.change(
                    name.withQualifier(Qualifier.LATEST),
                    function ->
                            new Change.Deploy(
                                    catalog.describe(function)
                                            .settings()
                                            .with(s -> s.reservedConcurrency = slots)));
        } catch (final ChangeRejected rejected) {
            if (rejected.reason != RejectReason.RESERVED_TOO_HIGH) {
                throw rejected;
            }
            final long floor = catalog.admin.ask(AdminClient::policy).settings().unreservedFloor();
            throw LambdaError.invalidParameter(
                            "Specified ReservedConcurrentExecutions for function decreases account's UnreservedConcurrentExecution below its minimum value of [%s]."
                                    .formatted(floor))
                    .withoutTypeField();
        }
    }

    private Response getReserved(final Request request) {
        return Response.json(
                200,
                reserved(
                        catalog.describe(catalog.read(NameParser.of(request)))
                                .settings()
                                .reservedConcurrency()));
    }

    static ObjectNode reserved(final long slots) {
        return slots == FunctionSettings.NONE_RESERVED
                ? Json.object()
                : Json.object().put(RESERVED, slots);
    }

    private Response provision(final Request request) {
        final int sandboxes =
                Input.of(request).require(PROVISIONED).number(PROVISIONED, 1, 1_000_000);
        final String now = Configuration.date(Instant.now());
        catalog.change(
                NameParser.of(request),
                function -> {
                    final Qualifier of = function.aliasOrVersion();
                    if (of.route().version() == 0) {
                        throw unpublished();
                    }
                    catalog.tenantIsolation.requireOff(
                            function.name(), TenantIsolationMode.PROVISIONED);
                    checkSole(function, of);
                    function.edit().put(SINCE, now);
                    return Change.provision(of, sandboxes);
                });
        return Response.json(202, progress(sandboxes, 0, now));
    }

    /** Enforces Lambda's rule of at most one provisioned concurrency configuration per version. */
    private static void checkSole(final StoredFunction function, final Qualifier of) {
        for (final Qualifier other : function.versions().qualifiers()) {
            if (of.provisioned() == 0
                    && other.provisioned() > 0
                    && (other.route().names(of.route().version())
                            || other.route().names(of.route().secondVersion()))) {
                throw LambdaError.conflict(
                        of.isAlias()
                                ? "Alias can't be used for Provisioned Concurrency configuration on an already Provisioned version"
                                : "Version is pointed by a Provisioned Concurrency alias");
            }
        }
    }

    static LambdaError unpublished() {
        return LambdaError.invalidParameter(
                "Provisioned Concurrency Configs cannot be applied to unpublished function versions.");
    }

    private Response unprovision(final Request request) {
        catalog.change(
                qualified(request),
                function -> {
                    final Qualifier of = function.aliasOrVersion();
                    function.edit().remove(SINCE);
                    return Change.provision(of, 0);
                });
        return Response.empty(204);
    }

    private Response getProvisioned(final Request request) {
        if (request.query("List") != null) {
            return listProvisioned(request);
        }
        final StoredFunction function = catalog.read(qualified(request));
        if (function.aliasOrVersion().provisioned() == 0) {
            throw new LambdaError(
                    404,
                    "ProvisionedConcurrencyConfigNotFoundException",
                    "No Provisioned Concurrency Config found for this function");
        }
        return Response.json(200, show(function));
    }

    private Response listProvisioned(final Request request) {
        final StoredFunction function =
                catalog.read(Manifests.shown(catalog, NameParser.of(request))).existing();
        return Pages.of(
                request,
                "ProvisionedConcurrencyConfigs",
                function.versions().qualifiers().stream()
                        .filter(one -> one.provisioned() > 0 && one.route().version() != 0)
                        .map(one -> function.as(one.name())),
                one -> one.name().qualifier(),
                one -> show(one).put("FunctionArn", one.name().arn()));
    }

    private static FunctionName qualified(final Request request) {
        final FunctionName name = NameParser.of(request);
        if (name.isLatest()) {
            throw LambdaError.invalidParameter(
                    "The function resource provided must be an alias or a published version.");
        }
        return name;
    }

    private ObjectNode show(final StoredFunction function) {
        final Qualifier of = function.qualifier();
        int ready = 0;
        String problem = "";
        for (final int version : new int[] {of.route().version(), of.route().secondVersion()}) {
            final int share = of.route().share(version, of.provisioned());
            if (share > 0) {
                final FunctionInfo info = catalog.describe(function.as(Qualifier.nameOf(version)));
                ready += Math.min(share, info.provisionedAvailable());
                if (info.provisionedAvailable() == 0 && problem.isEmpty()) {
                    problem = info.startProblem();
                }
            }
        }
        final ObjectNode json =
                progress(
                        of.provisioned(),
                        ready,
                        function.note(SINCE).asText(Configuration.changedAt(of)));
        return problem.isEmpty() ? json : json.put("Status", "FAILED").put("StatusReason", problem);
    }

    private static ObjectNode progress(final int wanted, final int ready, final String since) {
        return Json.object()
                .put("Requested" + PROVISIONED, wanted)
                .put("Allocated" + PROVISIONED, ready)
                .put("Available" + PROVISIONED, ready)
                .put("Status", ready == wanted ? "READY" : "IN_PROGRESS")
                .put("LastModified", since);
    }

    private long layerBytes(final String tenant) {
        return LambdaCatalog.of(catalog).layers(layers -> layers.list(tenant)).stream()
                .mapToLong(version -> version.layer().archiveBytes())
                .sum();
    }

    private Response account(final Request request) {
        final FunctionLists.Usage usage = lists.usage(request.tenant());
        final long limit =
                usage.concurrencyLimit() < 0 ? DEFAULT_CONCURRENCY : usage.concurrencyLimit();
        final ObjectNode answer = Json.object();
        answer.putObject("AccountLimit")
                .put(
                        "TotalCodeSize",
                        usage.codeQuotaMb() > 0 ? usage.codeQuotaMb() << 20 : LAMBDAS_CODE_BYTES)
                .put("CodeSizeUnzipped", Archive.MAX_UNPACKED_BYTES)
                .put("CodeSizeZipped", Archive.MAX_BYTES)
                .put("ConcurrentExecutions", limit)
                .put("UnreservedConcurrentExecutions", Math.max(0, limit - usage.reserved()));
        answer.putObject("AccountUsage")
                .put("TotalCodeSize", usage.codeBytes() + layerBytes(request.tenant()))
                .put("FunctionCount", usage.functions());
        return Response.json(200, answer);
    }
}
