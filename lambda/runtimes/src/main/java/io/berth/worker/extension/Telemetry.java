package io.berth.worker.extension;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.isolation.Guest;
import io.berth.json.JsonText;
import io.berth.worker.output.PlatformEvent;
import io.netty.channel.EventLoop;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Distributes a sandbox's platform events and lines of output to its subscribers. */
public final class Telemetry {
    /** The size of the pool for the telemetry buffers of all sandboxes of a worker. */
    public static final int POOL_BYTES = 32 << 20;

    private static final int BACKLOG_BYTES = 256 << 10;

    /** Limits the output that is encoded, as all sandboxes share the event loop. */
    private static final long BYTES_PER_SECOND = 2 << 20;

    /** What a line counts against that limit in addition to its length. */
    private static final int LINE_COST = 100;

    /**
     * @param record the details as JSON.
     * @param object the same as an object, for a line of a JSON log; otherwise null.
     */
    private record Entry(Instant time, String type, String record, String object) {
        boolean isOfPlatform() {
            return type.startsWith("platform.");
        }
    }

    private final Guest guest;
    private final EventLoop loop;
    private final Semaphore pool;
    private final boolean isJson;
    private final Consumer<PlatformEvent> log;
    private final Map<String, Subscriber> subscribers = new LinkedHashMap<>();
    private final TelemetryMemory backlogMemory;

    /** The events so far, for extensions that subscribe later; null once none can. */
    private List<Entry> backlog = new ArrayList<>();

    private long missedRecords;
    private long missedBytes;
    private long allowance = BYTES_PER_SECOND;
    private long refilledNs;

    /**
     * @param pool has a permit for each free byte of {@link #POOL_BYTES}.
     * @param isJson whether the function's log format is JSON.
     * @param log receives the events that report dropped records.
     */
    public Telemetry(
            final Guest guest,
            final EventLoop loop,
            final Semaphore pool,
            final boolean isJson,
            final Consumer<PlatformEvent> log) {
        this.guest = guest;
        this.loop = loop;
        this.pool = pool;
        this.isJson = isJson;
        this.log = log;
        backlogMemory = new TelemetryMemory(pool, BACKLOG_BYTES);
        refilledNs = loop.ticker().nanoTime();
    }

    /** Returns whether anybody receives events, or may yet subscribe to them. */
    public boolean isWanted() {
        return backlog != null || !subscribers.isEmpty();
    }

    /** Adds a subscriber. Returns false if the extension has already subscribed. */
    boolean subscribe(final String extension, final Subscription subscription) throws ApiError {
        final Subscriber known = subscribers.get(extension);
        if (known != null && known.subscription.isLogsApi() != subscription.isLogsApi()) {
            throw new ApiError(
                    400,
                    Subscription.apiName(subscription.isLogsApi()) + ".ValidationError",
                    "an extension can use the Telemetry API or the Logs API, but not both");
        }
        if (known == null && backlog != null) {
            final Subscriber subscriber = new Subscriber(subscription, guest, loop, pool, log);
            subscribers.put(extension, subscriber);
            backlog.forEach(entry -> send(entry, subscriber));
            subscriber.dropped(missedRecords, missedBytes);
        }
        return known == null;
    }

    /** Discards the backlog, because no further extension can subscribe. */
    public void endBacklog() {
        backlog = null;
        backlogMemory.giveBackAll();
    }

    public void publish(final PlatformEvent event) {
        publish(new Entry(event.time(), event.type(), event.record(), null));
    }

    /**
     * Publishes a line of output.
     *
     * @param type {@code function} or {@code extension}.
     * @param length the length of the line without its line feed.
     */
    public void publishLine(final String type, final byte[] line, final int length) {
        if (backlog == null && !isWanted(type)) {
            return;
        }
        if (!mayEncode(length + LINE_COST)) {
            miss(length);
            for (final Subscriber subscriber : subscribers.values()) {
                if (subscriber.subscription.wants(type)) {
                    subscriber.dropped(1, length);
                }
            }
            return;
        }
        final String text = new String(line, 0, length, UTF_8);
        final boolean isObject = isJson && text.startsWith("{") && JsonInput.object(text) != null;
        publish(
                new Entry(
                        Instant.now(),
                        type,
                        JsonText.quoted(text),
                        isObject ? text.strip() : null));
    }

    private boolean isWanted(final String type) {
        for (final Subscriber subscriber : subscribers.values()) {
            if (subscriber.subscription.wants(type)) {
                return true;
            }
        }
        return false;
    }

    private boolean mayEncode(final int cost) {
        if (allowance < cost) {
            final long nowNs = loop.ticker().nanoTime();
            final long passedMs = (nowNs - refilledNs) / 1_000_000;
            allowance = Math.min(BYTES_PER_SECOND, allowance + passedMs * BYTES_PER_SECOND / 1_000);
            refilledNs += passedMs * 1_000_000;
        }
        if (allowance < cost) {
            return false;
        }
        allowance -= cost;
        return true;
    }

    private void publish(final Entry entry) {
        if (backlog != null) {
            final int bytes = (entry.object == null ? 1 : 2) * entry.record.length() + LINE_COST;
            if (backlogMemory.take(bytes, entry.isOfPlatform())) {
                backlog.add(entry);
            } else {
                miss(entry.record.length());
            }
        }
        subscribers.values().forEach(subscriber -> send(entry, subscriber));
    }

    private void miss(final int bytes) {
        missedRecords++;
        missedBytes += bytes;
    }

    private static void send(final Entry entry, final Subscriber subscriber) {
        final Subscription subscription = subscriber.subscription;
        if (!subscription.wants(entry.type)) {
            return;
        }
        String record =
                entry.object != null && subscription.takesObjects() ? entry.object : entry.record;
        if (subscription.isLogsApi() && entry.type.equals("platform.runtimeDone")) {
            record = record.replace("\"status\":\"error\"", "\"status\":\"failure\"");
        }
        subscriber.add(
                PlatformEvent.json(entry.time, entry.type, record).getBytes(UTF_8),
                entry.isOfPlatform());
    }

    /** Sends buffered records without further delay. Returns true if all have been delivered. */
    public boolean flush() {
        boolean isDelivered = true;
        for (final Subscriber subscriber : subscribers.values()) {
            isDelivered &= subscriber.flush();
        }
        return isDelivered;
    }

    /** Suspends or resumes the deliveries, since a frozen sandbox cannot take them. */
    public void setPaused(final boolean isPaused) {
        subscribers.values().forEach(subscriber -> subscriber.setPaused(isPaused));
    }

    /** Releases all buffers and connections. */
    public void close() {
        endBacklog();
        subscribers.values().forEach(Subscriber::close);
        subscribers.clear();
    }
}
