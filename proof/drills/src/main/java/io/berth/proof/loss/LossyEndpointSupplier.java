package io.berth.proof.loss;

import io.aeron.driver.Configuration;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ReceiveChannelEndpointSupplier;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Makes a media driver drop and reorder incoming datagrams. Aeron loads this class through a system
 * property, so any Berth process can use it without code changes.
 */
public final class LossyEndpointSupplier implements ReceiveChannelEndpointSupplier {
    /** The system property with the {@link LossFile}'s path, which may be relative. */
    public static final String FILE_PROPERTY = "berth.drill.loss.file";

    /** System property: the seed of the process. */
    public static final String SEED_PROPERTY = "berth.drill.loss.seed";

    private final LossFile file;
    private long seed;

    /** Aeron calls this constructor by reflection. */
    public LossyEndpointSupplier() {
        file = LossFile.open(Path.of(System.getProperty(FILE_PROPERTY, "loss")));
        // Mix in the directory name, so that processes do not drop datagrams in lockstep.
        seed =
                Long.getLong(SEED_PROPERTY, 1)
                        ^ ((long) Path.of("").toAbsolutePath().getFileName().hashCode() << 16);
    }

    /** Returns the JVM options that make a process's media drivers use this supplier. */
    public static List<String> jvmOptions(final String file, final long seed) {
        return List.of(
                "-D%s=%s"
                        .formatted(
                                Configuration.RECEIVE_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME,
                                LossyEndpointSupplier.class.getName()),
                "-D" + FILE_PROPERTY + "=" + file,
                "-D" + SEED_PROPERTY + "=" + seed);
    }

    @Override
    public synchronized ReceiveChannelEndpoint newInstance(
            final UdpChannel channel,
            final DataPacketDispatcher dispatcher,
            final AtomicCounter status,
            final MediaDriver.Context context) {
        return new LossyReceiveChannelEndpoint(
                channel, dispatcher, status, context, new StreamLoss(file, seed++));
    }
}
