package io.berth.deploy;

import io.berth.document.DocumentException;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.events.EventStoreException;
import io.berth.text.PlainText;
import java.io.IOException;
import java.util.Optional;

/** Work that uses the cluster or the local files. */
public interface Step {
    void run() throws IOException;

    /** Runs it, and turns each expected failure into a command's error of one printable line. */
    static void run(final Step step) {
        try {
            step.run();
        } catch (final UserError | DocumentException | IllegalArgumentException ex) {
            throw new UserError(PlainText.printable(Errors.reason(ex)), ex);
        } catch (final IOException | Failure | EventStoreException ex) {
            throw new Failure(PlainText.printable(Errors.reason(ex)), ex);
        }
    }

    /** Runs it, and returns the reason if it fails in an expected way. */
    static Optional<String> failureOf(final Step step) {
        try {
            run(step);
            return Optional.empty();
        } catch (final UserError | Failure ex) {
            return Optional.of(ex.getMessage());
        }
    }
}
