package io.berth.system.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Takes {@code "FILE|NAME|MILLISECONDS"}, notes the name in the file, works, and gives it back. */
public final class NotingFunction implements FunctionHandler {
    @Override
    public byte[] handle(final byte[] payload, final InvocationContext context) throws IOException {
        final String[] parts = new String(payload, 1, payload.length - 2, UTF_8).split("\\|");
        Files.writeString(Path.of(parts[0]), parts[1] + "\n", StandardOpenOption.APPEND);
        final long endNs =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Long.parseLong(parts[2]));
        while (endNs - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
        return payload;
    }
}
