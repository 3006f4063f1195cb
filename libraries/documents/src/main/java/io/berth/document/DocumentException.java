package io.berth.document;

/** A fault in a file. Its message is one line with the file, the line and the cause. */
public final class DocumentException extends RuntimeException {
    public DocumentException(final Position position, final String cause) {
        super((position + ": " + cause).replaceAll("[\\p{Cc}\\u2028\\u2029]+", " "));
    }
}
