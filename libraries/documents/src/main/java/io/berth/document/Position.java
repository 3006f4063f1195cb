package io.berth.document;

import java.nio.file.Path;

/** A line of a file, counted from 1. The line is 0 if the whole file is meant. */
public record Position(Path file, int line) {
    @Override
    public String toString() {
        return line == 0 ? file.toString() : file + ":" + line;
    }
}
