package io.berth.transport;

import io.aeron.driver.DriverConductor;
import io.aeron.driver.IpcPublication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.aeron.driver.media.ControlTransportPoller;
import io.aeron.driver.media.DataTransportPoller;
import io.aeron.driver.status.SystemCounterDescriptor;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.Queue;
import org.agrona.LangUtil;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The steps of a media driver's duty cycle, for one stream at a time. Aeron offers only the whole
 * cycle. A step returns its work count. The whole driver must run on the calling thread.
 */
final class DriverSteps {
    private static final MethodHandle SEND = AeronMember.SEND.handle();
    private static final MethodHandle UPDATE_LIMIT = AeronMember.UPDATE_LIMIT.handle();
    private static final MethodHandle UPDATE_IPC_LIMIT = AeronMember.UPDATE_IPC_LIMIT.handle();
    private static final MethodHandle TRACK_REBUILD = AeronMember.TRACK_REBUILD.handle();
    private static final MethodHandle SEND_STATUS = AeronMember.SEND_STATUS.handle();
    private static final MethodHandle SEND_NAK = AeronMember.SEND_NAK.handle();

    private static final MethodHandle RECEIVE_COMMAND =
            AeronMember.RECEIVE_COMMAND
                    .handle()
                    .asType(MethodType.methodType(int.class, Object.class));

    /** A change of leader takes several commands for each session. Aeron serves one per cycle. */
    private static final int MAX_COMMANDS = 16;

    /** Far from now, but near enough for differences of times not to overflow. */
    private static final long AGES_NS = Long.MAX_VALUE / 4;

    private final MediaDriver.Context context;
    private final Object sender;
    private final Object receiver;
    private final DriverConductor conductor;
    private final ControlTransportPoller controlSockets;
    private final DataTransportPoller dataSockets;
    private final RingBuffer clientCommands;
    private final Object commandAdapter;
    private final boolean resolvesNames;
    private final Queue<?> conductorCommands;
    private final List<?> ipcPublications;
    private final AtomicCounter bytesSent;
    private final AtomicCounter bytesReceived;
    private long nowNs;

    DriverSteps(final MediaDriver.Context context) {
        this.context = context;
        sender = AeronMember.SENDER.read(AeronMember.SENDER_PROXY.read(context));
        receiver = AeronMember.RECEIVER.read(AeronMember.RECEIVER_PROXY.read(context));
        final Object conductorProxy = AeronMember.CONDUCTOR_PROXY.read(context);
        conductor = (DriverConductor) AeronMember.DRIVER_CONDUCTOR.read(conductorProxy);
        conductorCommands = (Queue<?>) AeronMember.CONDUCTOR_COMMANDS.read(conductorProxy);
        controlSockets = (ControlTransportPoller) AeronMember.CONTROL_POLLER.read(context);
        dataSockets = (DataTransportPoller) AeronMember.DATA_POLLER.read(context);
        clientCommands = (RingBuffer) AeronMember.CLIENT_COMMANDS.read(context);
        commandAdapter = AeronMember.COMMAND_ADAPTER.read(conductor);
        resolvesNames = context.asyncExecutorEnabled();
        ipcPublications = (List<?>) AeronMember.IPC_PUBLICATIONS.read(conductor);
        bytesSent = context.systemCounters().get(SystemCounterDescriptor.BYTES_SENT);
        bytesReceived = context.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED);
    }

    /** Aeron replaces this array at each change, and appends new publications. */
    NetworkPublication[] publications() {
        return (NetworkPublication[]) AeronMember.NETWORK_PUBLICATIONS.read(sender);
    }

    /** Aeron replaces this array at each change, and appends new images. */
    PublicationImage[] images() {
        return (PublicationImage[]) AeronMember.PUBLICATION_IMAGES.read(receiver);
    }

    /** Begins a cycle, so that the driver's clocks advance and it reports no stall. */
    void begin(final long timeNs) {
        nowNs = timeNs;
        context.senderCachedNanoClock().update(nowNs);
        context.receiverCachedNanoClock().update(nowNs);
        context.senderDutyCycleTracker().measureAndUpdate(nowNs);
        context.receiverDutyCycleTracker().measureAndUpdate(nowNs);
        context.conductorDutyCycleTracker().measureAndUpdate(nowNs);
    }

    /** Sends a publication's next datagram, and lets its publisher advance. */
    int send(final NetworkPublication publication) {
        try {
            final int sent = (int) SEND.invokeExact(publication, nowNs);
            bytesSent.getAndAddRelease(sent);
            return sent + (int) UPDATE_LIMIT.invokeExact(publication);
        } catch (final Throwable problem) {
            return rethrow(problem);
        }
    }

    /** Dispatches the datagrams that have arrived, which may add images. */
    int receive() {
        final int control = controlSockets.pollTransports();
        final int data = dataSockets.pollTransports();
        bytesReceived.getAndAddRelease(data);
        return control + data;
    }

    /** Tells an image's sender what has been consumed and what is missing. */
    int acknowledge(final PublicationImage image) {
        try {
            return (int) TRACK_REBUILD.invokeExact(image, nowNs)
                    + (int) SEND_STATUS.invokeExact(image, nowNs)
                    + (int) SEND_NAK.invokeExact(image);
        } catch (final Throwable problem) {
            return rethrow(problem);
        }
    }

    /** Serves the streams within the process, and commands, which may add or free any stream. */
    int conduct() {
        // Only the conductor knows whether the thread that resolves names is ready for a command.
        if (!conductorCommands.isEmpty() || resolvesNames && clientCommands.size() > 0) {
            return conductor.doWork();
        }
        try {
            int work = 0;
            for (int i = 0; i < MAX_COMMANDS && !resolvesNames && clientCommands.size() > 0; i++) {
                work += (int) RECEIVE_COMMAND.invokeExact(commandAdapter);
            }
            for (int i = 0; i < ipcPublications.size(); i++) {
                work += (int) UPDATE_IPC_LIMIT.invokeExact((IpcPublication) ipcPublications.get(i));
            }
            return work;
        } catch (final Throwable problem) {
            return rethrow(problem);
        }
    }

    /** Until it is connected, a publication sends nothing but SETUP frames. This stops them. */
    void postponeSetup(final NetworkPublication publication) {
        AeronMember.TIME_OF_LAST_SETUP.writeLong(
                publication, context.nanoClock().nanoTime() + AGES_NS);
    }

    void resumeSetup(final NetworkPublication publication) {
        AeronMember.TIME_OF_LAST_SETUP.writeLong(
                publication, context.nanoClock().nanoTime() - AGES_NS);
    }

    private static int rethrow(final Throwable problem) {
        LangUtil.rethrowUnchecked(problem);
        return 0;
    }
}
