package io.berth.templates;

/** A fault in a template. Its message is one line with the file, the line and the cause. */
public final class TemplateException extends RuntimeException {
    public TemplateException(final Position position, final String cause) {
        super((position + ": " + cause).replaceAll("[\\p{Cc}\\u2028\\u2029]+", " "));
    }
}
