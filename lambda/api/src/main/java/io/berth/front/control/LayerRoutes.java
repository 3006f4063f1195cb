package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.catalog.Catalog;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.LayerVersion;
import io.berth.functions.LayerVersion.Details;
import io.berth.json.Json;
import io.berth.manifest.Layer;
import io.berth.packaging.Archive;
import io.berth.packaging.LayerName;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The Lambda API routes for layers and their versions. */
final class LayerRoutes {
    private static final String ALL = "/2018-10-31/layers";
    private static final String VERSIONS = ALL + "/{name}/versions";
    static final String ONE = VERSIONS + "/{number}";

    private static final String RUNTIMES = "CompatibleRuntimes";
    private static final String ARCHITECTURES = "CompatibleArchitectures";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSZ").withZone(ZoneOffset.UTC);

    /** This pattern and the two lists are exactly Lambda's, because error messages quote them. */
    private static final String NAME =
            "(arn:[a-zA-Z0-9-]+:lambda:[a-zA-Z0-9-]+:\\d{12}:layer:[a-zA-Z0-9-_]+)|[a-zA-Z0-9-_]+";

    private static final String CURRENT_RUNTIMES =
            "nodejs20.x, python3.14, provided.al2023, python3.12, python3.13, nodejs24.x, nodejs22.x, java25, "
                    + "python3.10, python3.11, java21, ruby3.3, ruby3.4, ruby3.2, python3.8, python3.9, java17, "
                    + "nodejs16.x, dotnet10, dotnet8, java11, dotnet6, nodejs18.x, provided.al2, java8.al2";
    private static final String ALL_RUNTIMES =
            "ruby3.5, ruby2.6, dotnetcore1.0, python3.7, nodejs8.10, nasa, ruby2.7, python2.7-greengrass, "
                    + "dotnetcore2.0, python3.8, java21, dotnet6, dotnetcore2.1, python3.9, java11, nodejs6.10, "
                    + "provided, dotnetcore3.1, dotnet8, java25, java17, nodejs, nodejs4.3, java8.al2, go1.x, "
                    + "dotnet10, nodejs20.x, go1.9, byol, nodejs10.x, provided.al2023, nodejs22.x, python3.10, "
                    + "java8, nodejs12.x, python3.11, nodejs24.x, nodejs8.x, python3.12, nodejs14.x, nodejs8.9, "
                    + "nodejs26.x, python3.13, python3.14, nodejs16.x, python3.15, provided.al2, nodejs4.3-edge, "
                    + "nodejs18.x, ruby3.2, python3.4, ruby3.3, ruby3.4, ruby2.5, python3.6, python2.7";

    private final Catalog catalog;
    private final CodeDownloads downloads;

    LayerRoutes(final Catalog catalog, final CodeDownloads downloads) {
        this.catalog = catalog;
        this.downloads = downloads;
    }

    void addTo(final Routes routes) {
        routes.addBlocking(
                "GET",
                ALL,
                request -> request.query("find") == null ? list(request) : getByArn(request));
        routes.addBlocking("POST", VERSIONS, this::publish).maxBody(CodeUpload.MAX_BODY);
        routes.addBlocking("GET", VERSIONS, this::listVersions);
        routes.addBlocking("GET", ONE, request -> get(request, versionOf(request)));
        routes.addBlocking("GET", ONE + "/code", this::download);
        routes.addBlocking("DELETE", ONE, this::delete);
    }

    private static String nameOf(final Request request) {
        return FunctionLayers.parse(Input.matching(request.parameter("name"), "LayerName", NAME))
                .name();
    }

    /** Returns the version in the request's path, with the caller's region. */
    static LayerName versionOf(final Request request) {
        final long number =
                Long.parseLong(
                        Input.matching(
                                request.parameter("number"), "VersionNumber", "-?[0-9]{1,18}"));
        if (number < 1) {
            throw LambdaError.invalidParameter("Layer Version Cannot be less than 1");
        }
        return new LayerName(request.caller().region(), nameOf(request), number);
    }

    private Response publish(final Request request) {
        final String name = nameOf(request);
        try (CodeUpload upload = new CodeUpload()) {
            final Input input = upload.read(request.body()).require("Content");
            final Details details = detailsOf(input);
            final Archive archive = upload.archive(input.object("Content"));
            final LayerVersion published =
                    LambdaCatalog.of(catalog)
                            .layers(
                                    layers ->
                                            layers.publish(
                                                    request.caller().tenant(),
                                                    name,
                                                    archive,
                                                    details));
            return Response.json(201, whole(request, published));
        }
    }

    private static Details detailsOf(final Input input) {
        final List<String> runtimes = input.list(RUNTIMES, Details.MAX_RUNTIMES);
        final List<String> architectures = input.list(ARCHITECTURES, Details.ARCHITECTURES.size());
        final List<String> violations = new ArrayList<>();
        if (!runtimes.stream().allMatch(Details::isRuntime)) {
            violations.add(
                    LambdaError.violation(
                            runtimes,
                            "compatibleRuntimes",
                            "satisfy enum value set: [" + CURRENT_RUNTIMES + "]"));
        }
        if (!Details.ARCHITECTURES.containsAll(architectures)) {
            violations.add(
                    LambdaError.violation(
                            architectures,
                            "compatibleArchitectures",
                            "satisfy constraint: [Member must satisfy enum value set: "
                                    + Details.ARCHITECTURES
                                    + ", Member must not be null]"));
        }
        if (!violations.isEmpty()) {
            throw LambdaError.validation(violations);
        }
        return new Details(
                input.has("Description") ? input.text("Description", Details.MAX_DESCRIPTION) : "",
                input.text("LicenseInfo", Details.MAX_LICENSE),
                input.has(RUNTIMES) ? runtimes : null,
                input.has(ARCHITECTURES) ? architectures : null);
    }

    private Response getByArn(final Request request) {
        final String arn = request.query("Arn");
        if (arn == null) {
            throw Input.missing("Arn");
        }
        if (!FunctionLayers.isVersion(arn, request.caller().region())) {
            throw Input.invalid(
                    arn,
                    "Arn",
                    "satisfy regular expression pattern: " + FunctionLayers.VERSION_ARN);
        }
        return get(request, FunctionLayers.parse(arn));
    }

    private Response get(final Request request, final LayerName name) {
        return Response.json(200, whole(request, find(request, name)));
    }

    private Response download(final Request request) {
        final String archive = find(request, versionOf(request)).layer().archive();
        return Response.streamed(
                200, "application/zip", downloads.of(request.caller().tenant(), archive));
    }

    private LayerVersion find(final Request request, final LayerName name) {
        return LambdaCatalog.of(catalog)
                .layers(layers -> layers.find(request.caller().tenant(), name))
                .orElseThrow(Input::noResource);
    }

    private Response delete(final Request request) {
        final LayerName name = versionOf(request);
        LambdaCatalog.of(catalog)
                .layers(
                        layers ->
                                layers.delete(
                                        request.caller().tenant(), name.name(), name.version()));
        return Response.empty(204);
    }

    private Response list(final Request request) {
        final Set<String> seen = new HashSet<>();
        return Pages.of(
                request,
                "Layers",
                matching(request).filter(newestFirst -> seen.add(newestFirst.layer().name())),
                one -> one.layer().name(),
                one ->
                        Json.object()
                                .put("LayerName", one.layer().name())
                                .put("LayerArn", layerArn(request, one.layer()))
                                .set("LatestMatchingVersion", listed(request, one)));
    }

    private Response listVersions(final Request request) {
        final String name = nameOf(request);
        return Pages.of(
                request,
                "LayerVersions",
                matching(request).filter(one -> one.layer().name().equals(name)),
                one -> HexFormat.of().toHexDigits(~one.layer().version()), // newest first
                one -> listed(request, one));
    }

    /** Returns the tenant's versions that pass the request's filters. */
    private Stream<LayerVersion> matching(final Request request) {
        final String runtime = request.query("CompatibleRuntime");
        if (runtime != null && !Details.isRuntime(runtime)) {
            Input.oneOf(runtime, "CompatibleRuntime", ALL_RUNTIMES.split(", "));
        }
        final String architecture =
                Input.oneOf(
                        request.query("CompatibleArchitecture"),
                        "CompatibleArchitecture",
                        Details.ARCHITECTURES.toArray(String[]::new));
        return LambdaCatalog.of(catalog)
                .layers(layers -> layers.list(request.caller().tenant()))
                .stream()
                .filter(one -> one.details().declares(runtime, architecture));
    }

    private static ObjectNode listed(final Request request, final LayerVersion version) {
        final Details details = version.details();
        final ObjectNode json =
                Json.object()
                        .put(
                                "LayerVersionArn",
                                FunctionLayers.arnOf(request.caller().region(), version.layer()))
                        .put("Version", version.layer().version())
                        .put("Description", details.description())
                        .put("CreatedDate", TIME.format(version.created()));
        if (details.license() != null) {
            json.put("LicenseInfo", details.license());
        }
        if (details.runtimes() != null) {
            details.runtimes().forEach(json.putArray(RUNTIMES)::add);
        }
        if (details.architectures() != null) {
            details.architectures().forEach(json.putArray(ARCHITECTURES)::add);
        }
        return json;
    }

    private static ObjectNode whole(final Request request, final LayerVersion version) {
        final Layer layer = version.layer();
        final ObjectNode json = listed(request, version).put("LayerArn", layerArn(request, layer));
        json.putObject("Content")
                .put(
                        "Location",
                        "%s%s/%s/versions/%s/code"
                                .formatted(request.baseUrl(), ALL, layer.name(), layer.version()))
                .put(
                        "CodeSha256",
                        Base64.getEncoder()
                                .encodeToString(HexFormat.of().parseHex(layer.archive())))
                .put("CodeSize", layer.archiveBytes());
        return json;
    }

    private static String layerArn(final Request request, final Layer layer) {
        return new LayerName(request.caller().region(), layer.name(), null).toString();
    }
}
