package io.berth.templates;

import io.berth.events.Schedule;
import io.berth.routes.Site;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * What a template asks for, with every reference resolved. Names are those in the cluster.
 *
 * @param queues each comes after its dead-letter queue.
 * @param outputs the template's outputs that have a value.
 * @param omissions everything in the template that is not deployed, or not as written.
 * @param missing the values that must be given before the application can be deployed. Until then,
 *     what depends on them has a placeholder or is absent.
 * @param files the files that were read, starting with the template.
 * @param step the project's own build step, or null.
 */
public record Application(
        String name,
        List<FunctionSpec> functions,
        List<LayerSpec> layers,
        List<Site> sites,
        List<Schedule> schedules,
        List<MappingSpec> mappings,
        List<QueueSpec> queues,
        Map<String, String> outputs,
        List<Omission> omissions,
        List<MissingValue> missing,
        List<Path> files,
        BuildStep step) {

    /** Returns whether everything that affects the application's behaviour can be deployed. */
    public boolean isComplete() {
        return missing.isEmpty() && omissions.stream().noneMatch(Omission::matters);
    }

    Application withCode(final UnaryOperator<CodeSpec> change) {
        return new Application(
                name,
                functions.stream().map(one -> one.withCode(change.apply(one.code()))).toList(),
                layers.stream().map(one -> one.withCode(change.apply(one.code()))).toList(),
                sites,
                schedules,
                mappings,
                queues,
                outputs,
                omissions,
                missing,
                files,
                step);
    }
}
