package io.berth.manifest;

/**
 * A function's {@code LoggingConfig}. The levels apply only to the JSON format.
 *
 * @param applicationLevel the lowest level of the function's own lines that is logged.
 * @param systemLevel the lowest level of the platform's lines that is logged.
 * @param group the name of the log group, or empty for Lambda's default.
 */
public record LogSettings(
        boolean isJson, String applicationLevel, String systemLevel, String group) {
    /** Plain text, without a filter. */
    public static final LogSettings TEXT = new LogSettings(false, "INFO", "INFO", "");
}
