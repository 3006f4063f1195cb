package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.Change;
import io.berth.catalog.StoredFunction;
import io.berth.client.DeployOptions;
import io.berth.client.FunctionSettings;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.functions.ImageOrigin;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.Manifests;
import io.berth.image.ResolvedImage;
import io.berth.json.Json;
import io.berth.manifest.FunctionSetting;
import io.berth.manifest.Manifest;
import io.berth.packaging.Archive;
import io.berth.wire.NameText;
import io.berth.wire.Qualifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.CloseHelper;

/** The Lambda API routes for functions and their published versions. */
final class FunctionRoutes {
    static final String ALL = "/2015-03-31/functions";
    static final String ONE = ALL + "/{name}";

    /** The name pattern exactly as Lambda's API defines it, because error messages quote it. */
    private static final String NEW_NAME =
            "(arn:(aws[a-zA-Z-]*)?:lambda:)?((eusc-)?[a-z]{2}((-gov)|(-iso([a-z]?)))?-[a-z]+-\\d{1}:)?"
                    + "(\\d{12}:)?(function:)?([a-zA-Z0-9-_]+)(:(\\$LATEST|[a-zA-Z0-9-_]+))?";

    private final Catalog catalog;
    private final FunctionLists lists;
    private final Consumer<String> log;
    private final CodeDownloads downloads;
    private final ImageImports imports;

    FunctionRoutes(
            final Catalog catalog,
            final FunctionLists lists,
            final Consumer<String> log,
            final CodeDownloads downloads,
            final ImageImports imports) {
        this.imports = imports;
        this.downloads = downloads;
        this.log = log;
        this.catalog = catalog;
        this.lists = lists;
    }

    void addTo(final Routes routes) {
        routes.addBlocking("POST", ALL, this::create)
                .maxBody(CodeUpload.MAX_BODY)
                .whenTooLarge(() -> CodeUpload.tooLarge("CreateFunction"));
        routes.addBlocking("GET", ALL, lists::list);
        routes.addBlocking("GET", ONE, this::get);
        routes.addBlocking("DELETE", ONE, this::delete);
        routes.addBlocking("GET", ONE + "/configuration", this::configuration);
        routes.addBlocking("PUT", ONE + "/configuration", this::configure);
        routes.addBlocking("PUT", ONE + "/code", this::updateCode)
                .maxBody(CodeUpload.MAX_BODY)
                .whenTooLarge(() -> CodeUpload.tooLarge("UpdateFunctionCode"));
        routes.addBlocking("GET", ONE + "/code", this::download);
        routes.addBlocking("POST", ONE + "/versions", this::publish);
        routes.addBlocking("GET", ONE + "/versions", this::versions);
    }

    private Response create(final Request request) {
        try (CodeUpload upload = new CodeUpload()) {
            final Input input = upload.read(request.body()).require("FunctionName", "Role", "Code");
            final FunctionName name = newName(request, input);
            final String uri = ImageFields.uriOfNew(input, upload);
            final Warnings warnings = new Warnings();
            final Configuration wanted =
                    Configuration.ofNew(catalog, name).take(name, input, warnings);
            final boolean publishes = input.isTrue("Publish");
            final Archive archive = uri == null ? upload.archive(input.object("Code")) : null;
            checkDeadLetterQueue(name, input);
            final Function<StoredFunction, FunctionSettings> plan =
                    function -> {
                        if (function.exists()) {
                            throw LambdaError.conflict("Function already exist: " + name.name());
                        }
                        if (!input.texts("Tags").isEmpty()) {
                            StoredFunction.addTags(function.tags(), input.texts("Tags"));
                        }
                        return wanted.store(archive, warnings);
                    };
            if (uri == null) {
                return created(name, input, changed(deploy(name, publishes, plan)), warnings);
            }
            final ResolvedImage image = imports.resolve(name, uri, wanted.architecture());
            wanted.expecting(image);
            return imports.start(
                    name,
                    image,
                    job -> {
                        deploy(
                                name,
                                false,
                                function -> {
                                    final FunctionSettings settings = plan.apply(function);
                                    job.begin(
                                            function,
                                            publishes ? catalog.storage.versionFloor() + 1 : 0);
                                    return settings;
                                });
                        return created(
                                name,
                                input,
                                ImageFields.showPlanned(changed(name), job.status()),
                                warnings);
                    });
        }
    }

    private Response created(
            final FunctionName name,
            final Input input,
            final ObjectNode configuration,
            final Warnings warnings) {
        if (input.isSet("DeadLetterConfig")) {
            confirmDeadLetterQueue(name, input, warnings);
        }
        return warnings.respond(
                201, pending(configuration, warnings).put("FunctionArn", name.arn()), name, log);
    }

    private static FunctionName newName(final Request request, final Input input) {
        final FunctionName name =
                latest(
                        NameParser.parse(
                                request.caller(), input.text("FunctionName", 140, NEW_NAME), null));
        if (name.name().length() > NameText.MAX_BYTES) {
            throw LambdaError.invalidParameter(
                    Input.invalid(
                                    name.name(),
                                    "FunctionName",
                                    "have length less than or equal to 64")
                            .getMessage());
        }
        return name;
    }

    private static FunctionName latest(final FunctionName name) {
        if (!name.isLatest()) {
            throw LambdaError.invalidParameter(
                    "This operation is for the function, not for a version or alias: "
                            + name.arn());
        }
        return name.withQualifier(null);
    }

    private Response configure(final Request request) {
        final FunctionName name = latest(NameParser.of(request));
        final Warnings warnings = new Warnings();
        final Input input = Input.of(request);
        checkDeadLetterQueue(name, input);
        update(name, input, null, false, warnings);
        confirmDeadLetterQueue(name, input, warnings);
        return warnings.respond(200, inProgress(changed(name), warnings), name, log);
    }

    private void checkDeadLetterQueue(final FunctionName name, final Input input) {
        final String arn = input.setting(FunctionSetting.DEAD_LETTER_QUEUE).orElse("");
        StoreErrors.call(
                () -> {
                    LambdaCatalog.of(catalog).events.checkDeadLetterQueue(name.tenant(), arn);
                    return arn;
                });
    }

    /** The function has already changed, so a failure here must not fail the request. */
    private void confirmDeadLetterQueue(
            final FunctionName name, final Input input, final Warnings warnings) {
        input.setting(FunctionSetting.DEAD_LETTER_QUEUE)
                .flatMap(arn -> LambdaCatalog.of(catalog).events.confirmDeadLetterQueue(name, arn))
                .map(why -> "DeadLetterConfig may have no effect until you send it again: " + why)
                .ifPresent(warnings::add);
    }

    /** Returns the name of the published version, or else that of the function. */
    private FunctionName deploy(
            final FunctionName name,
            final boolean publishes,
            final Function<StoredFunction, FunctionSettings> plan) {
        final DeployOptions options = publishes ? DeployOptions.PUBLISH : DeployOptions.NONE;
        final int version =
                catalog.change(name, function -> new Change.Deploy(plan.apply(function), options));
        return publishes ? name.withQualifier(Qualifier.nameOf(version)) : name;
    }

    private Response updateCode(final Request request) {
        final FunctionName name = latest(NameParser.of(request));
        try (CodeUpload upload = new CodeUpload()) {
            final Input input = upload.read(request.body());
            final String uri = ImageFields.uri(input, upload);
            if (uri != null) {
                return updateImage(name, input, uri);
            }
            final Archive archive = upload.archive(input);
            final boolean publishes = input.isTrue("Publish");
            if (input.isTrue("DryRun")) {
                final StoredFunction function = catalog.read(name);
                input.checkRevision(function);
                Configuration.read(catalog, function).requirePackageType(false);
                return Response.json(200, whole(name));
            }
            final Warnings warnings = new Warnings();
            final FunctionName deployed = update(name, input, archive, publishes, warnings);
            return updated(name, publishes ? whole(deployed) : changed(deployed), warnings);
        }
    }

    private Response updated(
            final FunctionName name, final ObjectNode configuration, final Warnings warnings) {
        final boolean isLatest = configuration.path("Version").asText().equals(Qualifier.LATEST);
        return warnings.respond(
                200,
                isLatest ? inProgress(configuration, warnings) : pending(configuration, warnings),
                name,
                log);
    }

    private Response updateImage(final FunctionName name, final Input input, final String uri) {
        final Warnings warnings = new Warnings();
        final boolean publishes = input.isTrue("Publish");
        final boolean isDryRun = input.isTrue("DryRun");
        final Function<StoredFunction, Configuration> wanted =
                function -> {
                    input.checkRevision(function);
                    LambdaCatalog.of(catalog).imports.requireNone(function);
                    return Configuration.read(catalog, function)
                            .requirePackageType(true)
                            .take(name, input, warnings);
                };
        final ResolvedImage image =
                imports.resolve(name, uri, wanted.apply(catalog.read(name)).architecture());
        if (isDryRun) {
            CloseHelper.quietClose(image);
            return Response.json(200, whole(name));
        }
        return imports.start(
                name,
                image,
                job -> {
                    catalog.edit(
                            name,
                            function -> {
                                // Only this response can carry the warnings of the later
                                // deployment.
                                wanted.apply(function).expecting(image).store(null, warnings);
                                job.begin(
                                        function,
                                        publishes
                                                ? Configuration.read(catalog, function)
                                                        .versionWith(function, image)
                                                : 0);
                            });
                    return updated(
                            name, ImageFields.showPlanned(changed(name), job.status()), warnings);
                });
    }

    private FunctionName update(
            final FunctionName name,
            final Input input,
            final Archive archive,
            final boolean publishes,
            final Warnings warnings) {
        return deploy(
                name,
                publishes,
                function -> {
                    input.checkRevision(function);
                    LambdaCatalog.of(catalog).imports.requireNone(function);
                    function.revise();
                    return Configuration.read(catalog, function)
                            .take(name, input, warnings)
                            .store(archive, warnings);
                });
    }

    private Response publish(final Request request) {
        final FunctionName name = latest(NameParser.of(request));
        final Input input = Input.of(request);
        input.refuse("PublishTo");
        final String description = input.text("Description", 256);

        final int number =
                catalog.change(
                        name,
                        function -> {
                            input.checkRevision(function);
                            final Configuration current = Configuration.read(catalog, function);
                            checkCode(input.text("CodeSha256", 256), current.codeSha256());
                            final Optional<StoredFunction> next =
                                    LambdaCatalog.of(catalog).nextVersion(function);
                            next.ifPresent(any -> function.advanceRevision());
                            if (description != null) {
                                next.ifPresent(one -> one.edit().put("Description", description));
                            }
                            return Change.PUBLISH;
                        });
        final FunctionName version = name.withQualifier(Qualifier.nameOf(number));

        final ObjectNode published = whole(version);
        final Warnings warnings = new Warnings();
        if (UnusedSettings.warnOfVersion(published, warnings)) {
            published.put("StateReason", warnings.after("The version is published."));
        }
        return warnings.respond(201, published, version, log);
    }

    private static void checkCode(final String said, final String actual) {
        if (said != null && !said.equals(actual)) {
            throw LambdaError.invalidParameter(
                    ("CodeSHA256 (%s) is different from current CodeSHA256 in $LATEST (%s). "
                                    + "Please try again with the CodeSHA256 in $LATEST.")
                            .formatted(said, actual));
        }
    }

    private Response configuration(final Request request) {
        final StoredFunction function = catalog.read(NameParser.of(request));
        return Response.json(
                200,
                plannedVersion(function)
                        .orElseGet(() -> Configuration.read(catalog, function).whole(function)));
    }

    /** Shows the version that an import has announced but not published, for waiters. */
    private Optional<ObjectNode> plannedVersion(final StoredFunction version) {
        final StoredFunction latest = version.as(null);
        return LambdaCatalog.of(catalog)
                .imports
                .ofVersion(version)
                .map(
                        status ->
                                ImageFields.showState(
                                        ImageFields.showPlanned(
                                                Configuration.read(catalog, latest).listed(latest),
                                                status),
                                        status,
                                        true));
    }

    private Response get(final Request request) {
        final StoredFunction function = catalog.read(NameParser.of(request));
        final Optional<ObjectNode> planned = plannedVersion(function);
        if (planned.isPresent()) {
            return Response.json(200, Map.of("Configuration", planned.get()));
        }
        final Configuration configuration = Configuration.read(catalog, function);
        final ObjectNode answer = Json.object().set("Configuration", configuration.whole(function));
        final ObjectNode code = answer.putObject("Code");
        final ImageOrigin origin = configuration.origin();
        if (origin != null) {
            code.put("RepositoryType", "ECR")
                    .put(ImageFields.URI, origin.uri())
                    .put("ResolvedImageUri", origin.resolvedUri());
        } else if (configuration.codeSize() > 0) {
            code.put("RepositoryType", "S3")
                    .put(
                            "Location",
                            request.baseUrl() + ALL + '/' + function.name().inCluster() + "/code");
        }
        if (!function.note(TagRoutes.TAGS).isEmpty()) {
            answer.set(TagRoutes.TAGS, function.note(TagRoutes.TAGS));
        }
        final ObjectNode reserved =
                ConcurrencyRoutes.reserved(configuration.settings().reservedConcurrency());
        if (function.name().isLatest() && !reserved.isEmpty()) {
            answer.set("Concurrency", reserved);
        }
        return Response.json(200, answer);
    }

    private Response download(final Request request) {
        final Manifest manifest =
                Manifests.of(
                        catalog, catalog.describe(catalog.read(NameParser.of(request))).settings());
        if (manifest == null || manifest.isImage()) {
            throw Input.noResource();
        }
        return Response.streamed(
                200, "application/zip", downloads.of(manifest.tenant(), manifest.archive()));
    }

    private Response versions(final Request request) {
        final StoredFunction function = catalog.readForList(NameParser.of(request)).existing();
        final Map<String, String> queues = new HashMap<>();
        return Pages.of(
                request,
                "Versions",
                function.versions().versions().stream().map(one -> function.as(one.name())),
                one -> Pages.keyOf(one.name().inCluster()),
                one ->
                        Configuration.readForList(catalog, catalog.describe(one).settings())
                                .listed(one, queues));
    }

    private Response delete(final Request request) {
        final FunctionName name = NameParser.of(request);
        if (name.qualifier() == null) {
            catalog.read(name).existing();
        } else if (name.isLatest()) {
            throw LambdaError.invalidParameter(
                    "$LATEST version cannot be deleted without deleting the function.");
        } else if (Qualifier.isAlias(name.qualifier())) {
            throw LambdaError.invalidParameter("An alias is deleted with DeleteAlias.");
        }
        catalog.delete(name);
        return Response.empty(204);
    }

    private ObjectNode whole(final FunctionName name) {
        final StoredFunction function = catalog.read(name);
        return Configuration.read(catalog, function).whole(function);
    }

    /** Returns the configuration for the response to a change, which has its own RevisionId. */
    private ObjectNode changed(final FunctionName name) {
        final StoredFunction function = catalog.read(name);
        return Configuration.read(catalog, function)
                .whole(function)
                .put("RevisionId", function.pendingRevisionId());
    }

    /** Marks the response as pending, like Lambda, even if the change is already complete. */
    private static ObjectNode pending(final ObjectNode configuration, final Warnings warnings) {
        configuration.remove(
                List.of(
                        "LastUpdateStatus",
                        "LastUpdateStatusReason",
                        "LastUpdateStatusReasonCode"));
        return creating(configuration, "State", "Pending", warnings);
    }

    private static ObjectNode inProgress(final ObjectNode configuration, final Warnings warnings) {
        return creating(configuration, "LastUpdateStatus", "InProgress", warnings);
    }

    private static ObjectNode creating(
            final ObjectNode configuration,
            final String field,
            final String value,
            final Warnings warnings) {
        UnusedSettings.warnOfVersion(configuration, warnings);
        return configuration
                .put(field, value)
                .put(field + "Reason", warnings.after("The function is being created."))
                .put(field + "ReasonCode", "Creating");
    }
}
