package io.berth.events.rocks;

import io.berth.events.state.Keys;
import io.berth.events.state.SortedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The sorted keys in RocksDB. Its write-ahead log is off, because the Raft log has that role: the
 * directory is of no use after a stop, except through a checkpoint. Thread-safe until it is closed.
 *
 * <p>Each large table has its own column family. Most of them grow at one end only, so their files
 * do not overlap, and a growing backlog causes almost no compaction.
 */
public final class RocksStore implements SortedStore, AutoCloseable {
    /** The first bytes of the keys that have their own column family. */
    private static final String TABLES = "peifx";

    private static final long CACHE_BYTES = 24 << 20;
    private static final long BUFFER_BYTES = 4 << 20;
    private static final long PAYLOAD_BUFFER_BYTES = 16 << 20;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<ColumnFamilyHandle> families = new ArrayList<>();
    private final RocksDB db;
    private final WriteOptions withoutLog;
    private final WriteBatch batch;
    private volatile Consumer<String> onLoss;

    /** Opens or creates the database in a directory. {@link #loadLibrary} must have been called. */
    public RocksStore(final Path directory) {
        try {
            final Cache cache = own(new LRUCache(CACHE_BYTES, 0));
            final List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
            descriptors.add(
                    new ColumnFamilyDescriptor(
                            RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions((char) 0, cache)));
            for (final char table : TABLES.toCharArray()) {
                descriptors.add(
                        new ColumnFamilyDescriptor(
                                new byte[] {(byte) table}, familyOptions(table, cache)));
            }
            db = own(RocksDB.open(options(), directory.toString(), descriptors, families));
        } catch (final RocksDBException failure) {
            close();
            throw new StoreFailure(failure);
        }
        families.forEach(this::own);
        withoutLog = own(new WriteOptions()).setDisableWAL(true);
        batch = own(new WriteBatch());
    }

    /**
     * Unpacks and loads the native library. A shared temporary directory would keep a copy after
     * each crash.
     */
    public static void loadLibrary(final Path directory) throws IOException {
        NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        RocksDB.loadLibrary();
    }

    private DBOptions options() {
        return own(new DBOptions())
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAvoidFlushDuringShutdown(true)
                .setAllowConcurrentMemtableWrite(false)
                .setAllowFAllocate(false)
                // Small steps of writeback keep the syncs of the Raft log on the same disk short.
                .setBytesPerSync(1 << 20)
                .setMaxBackgroundJobs(2)
                .setMaxFileOpeningThreads(2)
                .setMaxManifestFileSize(4 << 20)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
    }

    private ColumnFamilyOptions familyOptions(final char table, final Cache cache) {
        final BlockBasedTableConfig blocks =
                new BlockBasedTableConfig()
                        .setBlockCache(cache)
                        .setCacheIndexAndFilterBlocks(true)
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPinTopLevelIndexAndFilter(true);
        if (table == 'i') {
            // Nearly every lookup of an ID is for one that does not exist.
            blocks.setFilterPolicy(own(new BloomFilter(10))).setPartitionFilters(true);
        }
        final Options options =
                own(new Options())
                        .setTableFormatConfig(blocks)
                        .setCompressionType(
                                table == 'i'
                                        ? CompressionType.NO_COMPRESSION
                                        : CompressionType.LZ4_COMPRESSION)
                        .setWriteBufferSize(table == PAYLOADS ? PAYLOAD_BUFFER_BYTES : BUFFER_BYTES)
                        .setMaxWriteBufferNumber(3)
                        .setMaxBytesForLevelBase(32 << 20)
                        .setTargetFileSizeBase(16 << 20);
        // Otherwise a backlog that has run would keep its disk space until enough new events
        // arrive.
        options.setTablePropertiesCollectorFactory(
                List.of(
                        own(
                                TablePropertiesCollectorFactory
                                        .NewCompactOnDeletionCollectorFactory(10_000, 9_000, 0))));
        if (table == PAYLOADS) {
            // Each blob has its own checksum, so damage stays within one payload. RocksDB's garbage
            // collection is off, because one damaged blob would make it refuse all writes. The
            // Reclaimer has that role.
            options.setEnableBlobFiles(true).setMinBlobSize(1);
        }
        return own(new ColumnFamilyOptions(options));
    }

    private <T extends AutoCloseable> T own(final T resource) {
        resources.push(resource);
        return resource;
    }

    private ColumnFamilyHandle familyOf(final byte[] key) {
        return families.get(TABLES.indexOf(key[0]) + 1);
    }

    @Override
    public byte[] get(final byte[] key) {
        try {
            return db.get(familyOf(key), key);
        } catch (final RocksDBException cause) {
            final StoreFailure failure = new StoreFailure(cause);
            // A damaged table holds the keys of other payloads too, and cannot be compacted.
            if (onLoss == null
                    || key[0] != PAYLOADS
                    || !failure.isDamage()
                    || cause.getMessage().contains(".sst")) {
                throw failure;
            }
            write(Collections.singletonMap(key, null));
            onLoss.accept(cause.getMessage());
            return null;
        }
    }

    /** From now on, a read deletes a damaged payload instead of failing, and reports the reason. */
    void dropDamagedPayloads(final Consumer<String> listener) {
        onLoss = listener;
    }

    @Override
    public List<byte[]> keys(final byte[] from, final byte[] to, final int limit) {
        final List<byte[]> keys = new ArrayList<>();
        try (Slice end = new Slice(to);
                ReadOptions bounded = new ReadOptions().setIterateUpperBound(end);
                RocksIterator iterator = db.newIterator(familyOf(from), bounded)) {
            // A step beyond the last wanted key could cross any number of deleted ones.
            for (iterator.seek(from); keys.size() < limit && iterator.isValid(); ) {
                keys.add(iterator.key());
                if (keys.size() < limit) {
                    iterator.next();
                }
            }
            iterator.status();
            return keys;
        } catch (final RocksDBException failure) {
            throw new StoreFailure(failure);
        }
    }

    @Override
    public synchronized void write(final Map<byte[], byte[]> changes) {
        try {
            batch.clear();
            for (final Map.Entry<byte[], byte[]> change : changes.entrySet()) {
                final byte[] key = change.getKey();
                if (change.getValue() != null) {
                    batch.put(familyOf(key), key, change.getValue());
                } else if (key[0] == PAYLOADS) {
                    // A payload is never overwritten. If it is still in memory, no trace remains.
                    batch.singleDelete(familyOf(key), key);
                } else {
                    batch.delete(familyOf(key), key);
                }
            }
            db.write(withoutLog, batch);
        } catch (final RocksDBException failure) {
            throw new StoreFailure(failure);
        }
    }

    /**
     * Writes a payload again, so that it leaves its file. Returns its length, or -1 if it is
     * absent.
     */
    synchronized int movePayload(final long number) {
        final byte[] key = Keys.payload(number);
        final byte[] payload = get(key);
        if (payload == null) {
            return -1;
        }
        try {
            batch.clear();
            batch.singleDelete(payloads(), key);
            batch.put(payloads(), key, payload);
            db.write(withoutLog, batch);
            return payload.length;
        } catch (final RocksDBException failure) {
            throw new StoreFailure(failure);
        }
    }

    void flushPayloads() {
        try (FlushOptions options = new FlushOptions()) {
            db.flush(options.setWaitForFlush(true), payloads());
        } catch (final RocksDBException failure) {
            throw new StoreFailure(failure);
        }
    }

    /** Deletes the files in which no payload is left. It rewrites only keys, and reads no blob. */
    void compactPayloads() {
        try {
            db.compactRange(payloads());
        } catch (final RocksDBException failure) {
            throw new StoreFailure(failure);
        }
    }

    /** Returns the most that {@link #compactPayloads} would write. */
    long compactionBytes() {
        return ofPayloads("rocksdb.cur-size-all-mem-tables")
                + ofPayloads("rocksdb.live-sst-files-size");
    }

    long payloadFileBytes() {
        return ofPayloads("rocksdb.live-blob-file-size");
    }

    /** Returns the names of the files that hold payloads. */
    Set<String> payloadFiles() {
        try {
            return db.getLiveFiles(false).files.stream()
                    .filter(RocksStore::isPayloadFile)
                    .map(file -> Path.of(file).getFileName().toString())
                    .collect(Collectors.toSet());
        } catch (final RocksDBException failure) {
            throw new StoreFailure(failure);
        }
    }

    static boolean isPayloadFile(final String name) {
        return name.endsWith(".blob");
    }

    private long ofPayloads(final String property) {
        try {
            return db.getLongProperty(payloads(), property);
        } catch (final RocksDBException failure) {
            throw new StoreFailure(failure);
        }
    }

    private ColumnFamilyHandle payloads() {
        return familyOf(new byte[] {PAYLOADS});
    }

    /** Makes a running flush or compaction fail. Only {@link #close} may follow. */
    void cancelBackgroundWork() {
        db.cancelAllBackgroundWork(false);
    }

    /** Writes out what is in memory, and links all files into a directory that must not exist. */
    public void checkpoint(final Path directory) {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(directory.toString());
        } catch (final RocksDBException failure) {
            throw new StoreFailure(failure);
        }
    }

    @Override
    public void close() {
        while (!resources.isEmpty()) {
            CloseHelper.quietClose(resources.pop());
        }
    }
}
