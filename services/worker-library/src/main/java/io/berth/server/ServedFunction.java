package io.berth.server;

import io.berth.wire.NameText;
import io.berth.wire.ServerLimits;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import io.berth.worker.protocol.ServerOffer;
import io.berth.worker.sandbox.HandlerSource;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** A function that the program serves, and the source of its handlers. Thread-safe. */
final class ServedFunction implements HandlerSource.Code {
    private final ServerOffer offer;
    private final Supplier<? extends FunctionHandler> handlers;
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private volatile boolean hasHadSeat;

    ServedFunction(
            final String function,
            final int slots,
            final Supplier<? extends FunctionHandler> handlers) {
        final int slash = function.indexOf('/');
        offer =
                new ServerOffer(
                        slash < 0 ? "default" : function.substring(0, slash),
                        function.substring(slash + 1),
                        slots);
        if (!NameText.isPossible(offer.tenant()) || !NameText.isPossible(offer.function())) {
            throw new IllegalArgumentException(
                    "a function is named NAME or TENANT/NAME, each of 1 to 64 bytes, not '"
                            + function
                            + "'");
        }
        if (slots < 1 || slots > ServerLimits.SEATS) {
            throw new IllegalArgumentException(
                    "a server has 1 to "
                            + ServerLimits.SEATS
                            + " slots for a function, not "
                            + slots);
        }
        this.handlers = Objects.requireNonNull(handlers, "handlers");
    }

    static String titleOf(final String tenant, final String function) {
        return tenant + '/' + function;
    }

    String title() {
        return titleOf(offer.tenant(), offer.function());
    }

    ServerOffer offer() {
        return offer;
    }

    boolean hasHadSeat() {
        return hasHadSeat;
    }

    @Override
    public ClassLoader load() {
        hasHadSeat = true;
        return loader;
    }

    @Override
    public FunctionHandler newHandler() {
        return new LoggingHandler(
                title(),
                Objects.requireNonNull(handlers.get(), "the supplier returned no handler"));
    }

    @Override
    public Map<String, String> environment() {
        return Map.of();
    }

    @Override
    public boolean isPartOfProgram() {
        return true;
    }

    @Override
    public void close() {
        // The class loader belongs to the program.
    }

    /** Logs a handler's exceptions, because a caller receives no stack trace. */
    private record LoggingHandler(String function, FunctionHandler handler)
            implements FunctionHandler {
        @Override
        public void init(final String functionName, final Map<String, String> environment)
                throws Exception {
            handler.init(functionName, environment);
        }

        @Override
        public byte[] handle(final byte[] payload, final InvocationContext context)
                throws Exception {
            try {
                return handler.handle(payload, context);
            } catch (final InterruptedException timedOutOrCancelled) {
                throw timedOutOrCancelled;
            } catch (final Exception | Error problem) {
                ServerLog.LOGGER.log(
                        System.Logger.Level.WARNING,
                        "a call of " + function + " has failed",
                        problem);
                throw problem;
            }
        }

        @Override
        public void close() throws Exception {
            handler.close();
        }
    }
}
