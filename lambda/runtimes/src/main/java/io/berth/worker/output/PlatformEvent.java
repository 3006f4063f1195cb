package io.berth.worker.output;

import io.berth.config.ProcessLog;
import io.berth.json.JsonText;
import java.time.Instant;

/**
 * An event in the life of a sandbox, in the format of Lambda's JSON logs and Telemetry API.
 *
 * @param type such as {@code platform.start}.
 * @param record the event's details as JSON.
 * @param level the system log level at which the event is logged, or TRACE if it never is.
 */
public record PlatformEvent(Instant time, String type, String record, LogLevel level) {
    /** Creates an event that happens now. The name is the type without {@code platform.}. */
    public static PlatformEvent of(final String name, final JsonText record, final LogLevel level) {
        return new PlatformEvent(Instant.now(), "platform." + name, record.toString(), level);
    }

    /** Returns the JSON of any event, including a line of output. */
    public static String json(final Instant time, final String type, final String record) {
        return new JsonText()
                .put("time", ProcessLog.time(time))
                .put("type", type)
                .putJson("record", record)
                .toString();
    }

    public String json() {
        return json(time, type, record);
    }
}
