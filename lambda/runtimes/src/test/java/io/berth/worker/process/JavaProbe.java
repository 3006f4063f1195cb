package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestStreamHandler;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.Phaser;
import java.util.concurrent.locks.LockSupport;

/** Does what its event says, as the probes in the other languages do. Has one class file. */
public final class JavaProbe implements FunctionHandler, RequestStreamHandler {
    private final Phaser meeting = new Phaser(2);

    @Override
    public byte[] handle(final byte[] payload, final InvocationContext context) throws IOException {
        switch (new String(payload, UTF_8).replace("\"", "")) {
            case "throw" -> throw new IllegalStateException("as asked");
            case "tenant" -> {
                return ('"' + context.tenantId() + '"').getBytes(UTF_8);
            }
            case "print" -> System.out.println("grüße");
            case "exit" -> System.exit(3);
            case "hang" -> {
                while (!Thread.interrupted()) {
                    LockSupport.park();
                }
                throw new InterruptedIOException();
            }
            case "compute" -> {
                final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
                final long endNs = threads.getCurrentThreadCpuTime() + 200_000_000;
                while (threads.getCurrentThreadCpuTime() < endNs) {
                    Thread.onSpinWait();
                }
            }
            case "meet" -> meeting.arriveAndAwaitAdvance();
            case "large" -> {
                return new byte[7_000_000];
            }
            case "stream" -> {
                context.resultStream().write(new byte[319 << 16]);
                return new byte[1 << 16];
            }
            case "break" -> {
                context.resultStream().write(new byte[1 << 16]);
                throw new IllegalStateException("as asked");
            }
            case "context" -> {
                return (context.functionName()
                                + " "
                                + context.functionVersion()
                                + " "
                                + context.invocationId())
                        .getBytes(UTF_8);
            }
            default -> {}
        }
        return payload;
    }

    @Override
    public void close() {
        System.out.println("closed in order");
    }

    @Override
    public void handleRequest(final InputStream in, final OutputStream out, final Context context)
            throws IOException {
        final byte[] event = in.readAllBytes();
        if (new String(event, UTF_8).equals("\"tenant\"")) {
            out.write(('"' + context.getTenantId() + '"').getBytes(UTF_8));
            return;
        }
        if (!new String(event, UTF_8).equals("\"context\"")) {
            out.write(handle(event, null));
            return;
        }
        final String seen =
                String.join(
                        " ",
                        context.getAwsRequestId(),
                        context.getFunctionName(),
                        context.getFunctionVersion(),
                        context.getInvokedFunctionArn(),
                        context.getClientContext().getCustom().get("city"),
                        System.getenv("COLOUR"),
                        context.getRemainingTimeInMillis() > 0 ? "early" : "late");
        out.write(('"' + seen + '"').getBytes(UTF_8));
    }
}
