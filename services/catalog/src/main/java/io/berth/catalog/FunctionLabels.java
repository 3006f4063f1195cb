package io.berth.catalog;

import io.berth.client.FunctionSettings;
import io.berth.code.BadCode;
import io.berth.code.RuntimeLabels;
import io.berth.wire.LabelText;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Joins the labels that a user gives a function with those that Berth sets for its runtime. */
public final class FunctionLabels {
    private FunctionLabels() {}

    /** Returns the settings with the runtime labels of {@code former}, for unchanged code. */
    public static FunctionSettings withRuntimeOf(
            final FunctionSettings former, final FunctionSettings settings) {
        final String labels =
                of(
                        settings,
                        RuntimeLabels.split(former.labels()).filter(RuntimeLabels::isAutomatic));
        return settings.with(s -> s.labels = labels);
    }

    /** Returns the function's own labels, followed by those of its runtime. */
    public static String of(final FunctionSettings settings, final Stream<String> ofRuntime) {
        final String labels =
                Stream.concat(
                                RuntimeLabels.split(settings.labels())
                                        .filter(label -> !RuntimeLabels.isAutomatic(label)),
                                ofRuntime)
                        .collect(Collectors.joining(","));
        if (!LabelText.isValid(labels)) {
            throw new BadCode("including its runtime label, a function may have " + LabelText.RULE);
        }
        return labels;
    }
}
