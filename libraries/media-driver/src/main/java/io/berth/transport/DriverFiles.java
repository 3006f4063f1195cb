package io.berth.transport;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import org.agrona.BufferUtil;
import org.agrona.IoUtil;
import org.agrona.SystemUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;

/** Recognises, inspects and deletes the files in a media driver's directory. */
final class DriverFiles {
    /** The subdirectory for the mark files of a node's archive and consensus module. */
    private static final String MARKS = "marks";

    private static final List<String> FILES =
            List.of(CncFileDescriptor.CNC_FILE, "loss-report.dat");

    /** The known subdirectories, each with a substring that its file names contain. */
    private static final Map<String, String> DIRECTORIES =
            Map.of("publications", ".logbuffer", "images", ".logbuffer", MARKS, "-mark");

    /** How long to watch for a driver's heartbeat, which it updates once a second. */
    private static final long HEARTBEAT_NS = TimeUnit.MILLISECONDS.toNanos(2_500);

    private static final int KEPT_FOR_ERRORS = 64 << 10;

    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private DriverFiles() {}

    /** Returns the bytes that a driver writes at start. */
    static long length(final MediaDriver.Context context) {
        return (long) CncFileDescriptor.META_DATA_LENGTH
                + context.conductorBufferLength()
                + context.toClientsBufferLength()
                + Configuration.countersMetadataBufferLength(context.counterValuesBufferLength())
                + context.counterValuesBufferLength()
                + context.errorBufferLength();
    }

    /**
     * Frees most of the zero-filled error buffer by truncating and re-extending the CnC file, which
     * makes its tail sparse. Must be called before any driver thread runs.
     */
    static void freeRoomForErrors(final MediaDriver.Context context) {
        final File file = new File(context.aeronDirectory(), CncFileDescriptor.CNC_FILE);
        try (RandomAccessFile cnc = new RandomAccessFile(file, "rw")) {
            final long length = cnc.length();
            cnc.setLength(length(context) - context.errorBufferLength() + KEPT_FOR_ERRORS);
            cnc.setLength(length);
        } catch (final IOException ex) {
            return; // some systems cannot truncate a mapped file
        }
    }

    /** Ignores an empty file, which a reader can leave while its node stops. */
    static boolean areIn(final Path directory) {
        return directory.resolve(CncFileDescriptor.CNC_FILE).toFile().length() > 0;
    }

    static boolean areOfNode(final Path directory) {
        return Files.isDirectory(directory.resolve(MARKS));
    }

    /** Returns the first file that does not belong to a driver, or empty if there is none. */
    static Optional<Path> firstStranger(final Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return Optional.empty();
        }
        for (final Path entry : entries(directory)) {
            if (isDirectory(entry)) {
                for (final Path file : entries(entry)) {
                    if (!isFileOf(entry, file)) {
                        return Optional.of(file);
                    }
                }
            } else if (!isFile(entry)) {
                return Optional.of(entry);
            }
        }
        return Optional.empty();
    }

    /** Deletes a driver's files, and the directory if it is then empty. Failures are ignored. */
    static void delete(final Path directory) {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try {
            for (final Path entry : entries(directory)) {
                if (isDirectory(entry)) {
                    entries(entry).stream()
                            .filter(file -> isFileOf(entry, file))
                            .forEach(DriverFiles::deleteOne);
                    deleteOne(entry);
                } else if (isFile(entry)) {
                    deleteOne(entry);
                }
            }
        } catch (final IOException ex) {
            return;
        }
        if (!Files.isSymbolicLink(directory)) {
            deleteOne(directory);
        }
    }

    /** Deletes a file or an empty directory. */
    private static void deleteOne(final Path path) {
        path.toFile().delete();
    }

    private static boolean isFile(final Path entry) {
        return FILES.contains(entry.getFileName().toString())
                && Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS);
    }

    private static boolean isDirectory(final Path entry) {
        return DIRECTORIES.containsKey(entry.getFileName().toString())
                && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS);
    }

    private static boolean isFileOf(final Path driverDirectory, final Path file) {
        final String part = DIRECTORIES.get(driverDirectory.getFileName().toString());
        return file.getFileName().toString().contains(part)
                && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
    }

    private static List<Path> entries(final Path directory) throws IOException {
        final List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
            stream.forEach(entries::add);
        }
        return entries;
    }

    /**
     * Returns whether another process's driver runs in the directory. It watches for the heartbeat
     * to change, because the timestamp itself may come from a different clock.
     */
    static boolean isDriverAlive(final Path directory) {
        return read(directory, (pid, toDriver) -> isOther(pid) && beats(toDriver)).orElse(false);
    }

    /** Returns the driver's last heartbeat time by its own clock, or empty without a driver. */
    static Optional<Long> heartbeatMs(final Path directory) {
        return read(directory, (pid, toDriver) -> toDriver.consumerHeartbeatTime())
                .filter(time -> time > 0);
    }

    private static <T> Optional<T> read(
            final Path directory, final BiFunction<Long, ManyToOneRingBuffer, T> reader) {
        final File file = directory.resolve(CncFileDescriptor.CNC_FILE).toFile();
        if (file.length() < CncFileDescriptor.END_OF_METADATA_OFFSET) {
            return Optional.empty();
        }
        final MappedByteBuffer bytes =
                IoUtil.mapExistingFile(file, FileChannel.MapMode.READ_ONLY, "driver");
        try {
            final UnsafeBuffer metadata = CncFileDescriptor.createMetaDataBuffer(bytes);
            return Optional.of(
                    reader.apply(
                            metadata.getLong(CncFileDescriptor.pidOffset(0)),
                            new ManyToOneRingBuffer(
                                    CncFileDescriptor.createToDriverBuffer(bytes, metadata))));
        } catch (final RuntimeException ex) {
            return Optional.empty(); // the file is truncated, for example by a full disk
        } finally {
            BufferUtil.free(bytes);
        }
    }

    private static boolean isOther(final long pid) {
        return pid != SystemUtil.getPid()
                && ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent();
    }

    private static boolean beats(final ManyToOneRingBuffer toDriver) {
        final long firstMs = toDriver.consumerHeartbeatTime();
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < HEARTBEAT_NS) {
            if (toDriver.consumerHeartbeatTime() != firstMs) {
                return true;
            }
            LockSupport.parkNanos(LOOK_NS);
        }
        return false;
    }
}
