package io.berth.ops.command;

import io.berth.catalog.Catalog;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Output;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Describes the stored code of functions. The defaults know only a function's settings. */
public interface CodeReports {
    /** Returns the kind of a function as a list shows it. */
    default String kindOf(final FunctionSettings function) {
        return function.kind().name();
    }

    /** Adds the manifest to a report if it can be read, which needs TCP and an owner's rights. */
    default void addCode(
            final AdminSession cell,
            final FunctionSettings function,
            final boolean showsValues,
            final Map<String, Object> report,
            final Output output) {}

    /** Returns the fields that {@link #addCode} may add, in the order in which they are shown. */
    default Stream<FunctionText.Field> fields() {
        return Stream.empty();
    }

    /** Names the parts of a process's code that differ. */
    default String changesOfCode(
            final FunctionInfo before, final FunctionInfo after, final Catalog catalog) {
        return "code, handler or environment";
    }

    /** Names what differs in the stored jar and the variables of an in-process function. */
    default List<String> changesOfJar(
            final FunctionInfo before, final FunctionInfo after, final Catalog catalog) {
        return List.of();
    }

    /** Returns the image of each version, or null unless the function is an image. */
    default Map<String, String> imagesOf(
            final AdminSession cell, final FunctionVersions read, final Output output) {
        return null;
    }

    /** Returns the application that has a function, or an empty string. */
    default String applicationOf(final AdminSession cell, final String tenant, final String name)
            throws IOException {
        return "";
    }
}
