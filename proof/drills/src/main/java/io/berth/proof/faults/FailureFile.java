package io.berth.proof.faults;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.json.Json;
import io.berth.ops.output.JsonReport;
import io.berth.simulation.SimulationHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Reads and writes the history of a failed simulation as a JSON file. */
public final class FailureFile {
    private static final long MAX_BYTES = 64L << 20;

    private FailureFile() {}

    /** Writes the history atomically. */
    public static void write(final Path file, final SimulationHistory history) {
        JsonReport.write(file, history.toMap());
    }

    /** Reads a history. Throws {@link UserError} if the file is unreadable or malformed. */
    public static SimulationHistory read(final Path file) {
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new UserError(file + " is not a history: the file is too large");
            }
            final Object read = Json.MAPPER.readValue(file.toFile(), Object.class);
            if (!(read instanceof Map<?, ?>)) {
                throw new UserError(file + " is not a history: it is not a JSON object");
            }
            @SuppressWarnings("unchecked")
            final Map<String, ?> map = (Map<String, ?>) read;
            return SimulationHistory.ofMap(map);
        } catch (final JsonProcessingException e) {
            throw new UserError(file + " is not a history: " + e.getOriginalMessage(), e);
        } catch (final IOException e) {
            throw new UserError("cannot read " + file + ": " + Errors.reason(e), e);
        } catch (final IllegalArgumentException e) {
            throw new UserError(file + " is " + e.getMessage(), e);
        }
    }
}
