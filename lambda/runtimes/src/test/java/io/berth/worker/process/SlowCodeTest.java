package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.manifest.FunctionRuntime;
import io.berth.worker.sandbox.HostDriver.Box;
import io.berth.worker.sandbox.StartProblem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A start whose code does not arrive. */
class SlowCodeTest extends RealProcesses {
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    @Override
    public void download(final String tenant, final String digest, final Path file)
            throws IOException {
        over.join();
        throw new IOException("the test is over");
    }

    @AfterEach
    void endDownload() {
        over.complete(null);
    }

    @Test
    void shouldSayWhatAStartWaitedForWhenItIsGivenUp() throws IOException {
        final Box box = start(FunctionRuntime.PROVIDED, "", "bootstrap", "#!/bin/sh");
        final long slowNs = System.nanoTime() + StartReport.SLOW_NS;
        driver.await(() -> System.nanoTime() - slowNs > 0);

        box.close();

        final StartProblem problem = box.problem();
        assertHas(problem.text(), "s the worker was still fetching and unpacking its code");
        assertFalse(problem.isFinal());
    }
}
