package io.berth.worker.usage;

import io.berth.control.ControlJson;
import io.berth.control.activity.ActivityBook;
import io.berth.control.activity.ActivityQuery;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Keeps the last hour of a worker's calls without a file or a thread, and so reports no usage. */
public final class LocalActivity {
    private final ActivityBook book = new ActivityBook(System::currentTimeMillis);
    private final Tallies tallies = new Tallies(book::add);

    /** Returns the part that belongs to the worker's thread. */
    public Tallies tallies() {
        return tallies;
    }

    /** Responds to an {@link ActivityQuery} on the calling thread. */
    public CompletableFuture<byte[]> answer(final byte[] question) {
        try {
            return CompletableFuture.completedFuture(
                    ControlJson.write(book.query(ControlJson.read(question, ActivityQuery.class))));
        } catch (final IOException malformed) {
            return CompletableFuture.failedFuture(malformed);
        }
    }
}
