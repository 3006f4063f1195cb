package io.berth.deploy;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.berth.events.Schedule;
import io.berth.packaging.Archive;
import io.berth.packaging.StoredImage;
import io.berth.routes.Site;
import io.berth.templates.Application;
import io.berth.templates.FunctionSpec;
import io.berth.templates.LayerSpec;
import io.berth.templates.MappingSpec;
import io.berth.templates.Omission;
import io.berth.templates.QueueSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Everything that one deployment puts into the cluster. It refers to no local file, so it can be
 * deployed again from any machine. A stored release has no positions and no {@code CodeSpec}.
 *
 * @param functionCode the zips and images by function name. A dry run may lack some.
 * @param parameters the values that were given, which the next deployment uses again.
 * @param leftOut the subjects of the omissions that matter, so that a new one can be recognised.
 * @param waived the subjects of the omissions that stop a deployment. The user has consented to
 *     them, so they do not stop the next one.
 */
public record Release(
        List<FunctionSpec> functions,
        Map<String, Code> functionCode,
        List<LayerSpec> layers,
        Map<String, Code> layerCode,
        List<Site> sites,
        List<Schedule> schedules,
        List<MappingSpec> mappings,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<QueueSpec> queues,
        Map<String, String> outputs,
        Map<String, String> parameters,
        List<String> leftOut,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> waived) {
    public static final Release EMPTY =
            new Release(
                    List.of(), Map.of(), List.of(), Map.of(), List.of(), List.of(), List.of(),
                    List.of(), Map.of(), Map.of(), List.of(), List.of());

    /** A zip or an image in the code store. Only an image has an {@code imageUri}. */
    public record Code(
            String archive,
            long bytes,
            long unpackedBytes,
            @JsonInclude(JsonInclude.Include.NON_NULL) String imageUri) {
        /** Stands for code that a dry run has not packed. */
        static final Code UNKNOWN = new Code("0".repeat(64), 0, 0, null);

        public static Code of(final Archive archive) {
            return new Code(archive.digest(), archive.bytes(), archive.unpackedBytes(), null);
        }

        public static Code of(final StoredImage image, final String uri) {
            return new Code(image.archive(), image.bytes(), 0, uri);
        }

        public boolean isImage() {
            return imageUri != null;
        }
    }

    public Release {
        functions = List.copyOf(functions);
        functionCode = Map.copyOf(functionCode);
        layers = List.copyOf(layers);
        layerCode = Map.copyOf(layerCode);
        sites = List.copyOf(sites);
        schedules = List.copyOf(schedules);
        mappings = List.copyOf(mappings);
        queues = queues == null ? List.of() : List.copyOf(queues);
        outputs = new TreeMap<>(outputs);
        parameters = Map.copyOf(parameters);
        leftOut = List.copyOf(leftOut);
        waived = waived == null ? List.of() : List.copyOf(waived);
    }

    public static Release of(
            final Application application,
            final Map<String, Code> functionCode,
            final Map<String, Code> layerCode,
            final Map<String, String> parameters) {
        return new Release(
                application.functions(),
                functionCode,
                application.layers(),
                layerCode,
                application.sites().stream()
                        .filter(site -> !site.routes().isEmpty())
                        .map(
                                site ->
                                        new Site(
                                                site.name(),
                                                application.name(),
                                                site.hosts(),
                                                site.stage(),
                                                site.routes(),
                                                site.api(),
                                                site.region()))
                        .toList(),
                application.schedules(),
                application.mappings(),
                application.queues(),
                application.outputs(),
                parameters,
                application.omissions().stream()
                        .filter(Omission::matters)
                        .map(Omission::subject)
                        .filter(subject -> !subject.startsWith("parameter "))
                        .distinct()
                        .sorted()
                        .toList(),
                application.omissions().stream()
                        .filter(Omission::stops)
                        .map(Omission::subject)
                        .distinct()
                        .sorted()
                        .toList());
    }

    /** Returns the digests of all its zips and images. */
    List<String> archives() {
        return Stream.concat(functionCode.values().stream(), layerCode.values().stream())
                .map(Code::archive)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the URLs of its sites and functions, by site name and by NAME or NAME:ALIAS. */
    public Map<String, String> urls(final UnaryOperator<String> urlOfHost) {
        final Map<String, String> urls = new LinkedHashMap<>();
        sites.forEach(site -> urls.put("site " + site.name(), urlOfHost.apply(site.name())));
        for (final FunctionSpec function : functions) {
            for (final FunctionSpec.Url url : function.urls()) {
                urls.put(
                        "function " + qualified(function.name(), url.alias()),
                        urlOfHost.apply(
                                FunctionSpec.Url.labelOf(function.name(), url.alias(), url.id())));
            }
        }
        return urls;
    }

    static String qualified(final String function, final String alias) {
        return alias == null ? function : function + ':' + alias;
    }
}
