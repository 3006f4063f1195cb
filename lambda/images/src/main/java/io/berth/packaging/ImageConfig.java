package io.berth.packaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.code.BadCode;
import io.berth.json.Json;
import io.berth.manifest.FunctionSetting;
import io.berth.manifest.Manifest;
import java.util.ArrayList;
import java.util.List;

/** Lambda's {@code ImageConfig}: how an image starts. An empty component is not set. */
public record ImageConfig(List<String> entryPoint, List<String> command, String workingDirectory) {
    public static final ImageConfig NONE = new ImageConfig(List.of(), List.of(), "");

    /** The member of {@link FunctionSetting#fieldsOf} that holds a function's overrides. */
    public static final String FIELD = "ImageConfig";

    public ImageConfig {
        entryPoint = List.copyOf(entryPoint);
        command = List.copyOf(command);
        if (("" + entryPoint + command + workingDirectory).indexOf('\0') >= 0) {
            throw new BadCode(
                    "the entry point, command and working directory of an image must not contain a zero byte");
        }
    }

    /** Returns the settings with which a function overrides those of its image. */
    public static ImageConfig of(final Manifest manifest) {
        return parse(FunctionSetting.fieldsOf(manifest).path(FIELD));
    }

    /** Reads the form of Lambda's API. */
    public static ImageConfig parse(final JsonNode json) {
        return new ImageConfig(
                texts(json.path("EntryPoint")),
                texts(json.path("Command")),
                json.path("WorkingDirectory").asText(""));
    }

    /** Returns the elements of an array, which may be missing or null. */
    public static List<String> texts(final JsonNode array) {
        final List<String> texts = new ArrayList<>();
        array.forEach(element -> texts.add(element.asText()));
        return texts;
    }

    /** Returns the form of Lambda's API, without the components that are not set. */
    public ObjectNode toJson() {
        final ObjectNode json = Json.object();
        entryPoint.forEach(word -> json.withArrayProperty("EntryPoint").add(word));
        command.forEach(word -> json.withArrayProperty("Command").add(word));
        return workingDirectory.isEmpty() ? json : json.put("WorkingDirectory", workingDirectory);
    }

    /** Takes each component that is not set from the image's own settings. */
    public ImageConfig over(final ImageConfig image) {
        return new ImageConfig(
                entryPoint.isEmpty() ? image.entryPoint : entryPoint,
                command.isEmpty() ? image.command : command,
                workingDirectory.isEmpty() ? image.workingDirectory : workingDirectory);
    }
}
