package io.berth.worker.extension;

import io.berth.isolation.Guest;
import io.berth.isolation.GuestEnd;
import io.berth.json.JsonText;
import io.berth.worker.extension.Extension.State;
import io.berth.worker.output.LogLevel;
import io.berth.worker.output.PlatformEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** The extensions of one sandbox, and their side of the Extensions API. */
public final class Extensions {
    /** Lambda's limit for internal and external extensions together. */
    public static final int MAX_COUNT = 10;

    private static final int LONGEST_NAME = 255;

    /** The sandbox, as its extensions affect it. */
    public interface Host {
        /** An extension has asked for an event, so the sandbox may have become ready. */
        void onExtensionReady();

        /** An extension has failed, which must end the sandbox. */
        void onExtensionFailed(String errorType, String message);

        /** Logs an event and sends it to the subscribers. */
        void publish(PlatformEvent event);

        /** Adds a line to the function's log. */
        void warn(String text);
    }

    /** An open request for the next event. */
    public interface Poll {
        void sendEvent(String json);
    }

    private final List<Extension> all = new ArrayList<>();
    private final Guest guest;
    private final Telemetry telemetry;
    private final Host host;
    private boolean isAnyRegistered;
    private boolean isRegistrationClosed;
    private boolean isInitialised;
    private boolean hasWarned;

    /** Runs after an extension has exited; set by the shutdown. */
    Runnable onExit = () -> {};

    /**
     * @param programs the paths of the external extensions, which the guest has started.
     */
    public Extensions(
            final List<String> programs,
            final Guest guest,
            final Telemetry telemetry,
            final Host host) {
        this.guest = guest;
        this.telemetry = telemetry;
        this.host = host;
        programs.forEach(
                path -> all.add(new Extension(path.substring(path.lastIndexOf('/') + 1), true)));
    }

    /** Returns the number of extensions, including external ones that have not registered. */
    public int count() {
        return all.size();
    }

    public boolean isAnyRegistered() {
        return isAnyRegistered;
    }

    /** Returns the names of the extensions that have not yet asked for their first event. */
    public List<String> initialising() {
        return all.stream().filter(Extension::isInitialising).map(one -> one.name).toList();
    }

    /** Returns the names of the extensions that are working on an event. */
    public List<String> working() {
        return all.stream().filter(one -> one.state == State.WORKING).map(one -> one.name).toList();
    }

    List<Extension> all() {
        return all;
    }

    // ---- events of the sandbox

    /**
     * Admits no further extension, because the runtime has asked for its first call or must end.
     */
    public void closeRegistration() {
        isRegistrationClosed = true;
    }

    /** Ends the initialisation, after which no extension can subscribe. */
    public void initialised() {
        isInitialised = true;
        for (final Extension extension : all) {
            host.publish(
                    PlatformEvent.of(
                            "extension",
                            new JsonText()
                                    .put("name", extension.name)
                                    .put("state", "Ready")
                                    .put("events", extension.events),
                            LogLevel.INFO));
        }
    }

    /**
     * Sends an INVOKE event to the extensions that have registered for it.
     *
     * @param details the fields of the event apart from its type.
     * @param onDone runs later, when all of them have asked for their next event.
     * @return false if there is no such extension, so that {@code onDone} will not run.
     */
    public boolean invoke(final JsonText details, final Runnable onDone) {
        final List<Extension> receivers =
                all.stream().filter(one -> one.events.contains(Extension.INVOKE)).toList();
        final AtomicInteger open = new AtomicInteger(receivers.size());
        final Extension.Event event =
                new Extension.Event(
                        details.put("eventType", Extension.INVOKE).toString(),
                        () -> {
                            if (open.decrementAndGet() == 0) {
                                onDone.run();
                            }
                        });
        receivers.forEach(receiver -> receiver.send(event));
        return !receivers.isEmpty();
    }

    /**
     * Handles the exit of an external extension.
     *
     * @param description such as {@code exit status 1}.
     */
    public void exited(final int index, final GuestEnd end, final String description) {
        final Extension extension = all.get(index);
        final boolean wasNotRun =
                extension.state == State.LAUNCHED
                        && end.cause() == GuestEnd.Cause.EXITED
                        && (end.number() == 126 || end.number() == 127);
        extension.state = State.EXITED;
        host.onExtensionFailed(
                wasNotRun ? "Extension.LaunchError" : "Extension.Crash",
                "Extension " + extension.name + " exited with " + description);
        onExit.run();
    }

    /** Forgets a request for the next event, whose connection has closed. */
    public void closed(final Poll poll) {
        all.forEach(extension -> extension.forget(poll));
    }

    // ---- requests; a missing header is null

    /** Registers an extension and returns its identifier. */
    public String register(final String name, final String body) throws ApiError {
        final Extension known =
                all.stream().filter(one -> one.name.equals(name)).findFirst().orElse(null);
        if (name == null || name.isEmpty() || name.length() > LONGEST_NAME) {
            throw ApiError.forbidden(
                    "Extension.InvalidExtensionName",
                    "Lambda-Extension-Name must have 1 to " + LONGEST_NAME + " characters");
        }
        final List<String> events = eventsOf(body, name, known != null && known.isExternal);
        if (known != null && known.state != State.LAUNCHED) {
            throw wrongState(known, "has already registered");
        }
        if (isRegistrationClosed) {
            throw ApiError.forbidden(
                    "Extension.RegistrationClosed",
                    "extensions must register before the runtime asks for its first call");
        }
        if (known == null && all.size() >= MAX_COUNT) {
            throw ApiError.forbidden(
                    "Extension.TooManyExtensions",
                    "a function has at most " + MAX_COUNT + " extensions");
        }
        final Extension extension = known == null ? new Extension(name, false) : known;
        isAnyRegistered = true;
        extension.events = events;
        extension.state = State.REGISTERED;
        if (known == null) {
            all.add(extension);
        } else if (all.stream().noneMatch(one -> one.state == State.LAUNCHED)) {
            guest.extensions().startRuntime();
        }
        return extension.id;
    }

    private static List<String> eventsOf(
            final String body, final String name, final boolean isExternal) throws ApiError {
        final Map<?, ?> request = JsonInput.object(body);
        final Object given = request == null ? "" : request.get("events");
        if (given != null && !(given instanceof List)) {
            throw ApiError.forbidden(
                    "InvalidRequestFormat", "the body must be a JSON object with a list of events");
        }
        final List<String> events =
                given == null
                        ? List.of()
                        : ((List<?>) given).stream().map(String::valueOf).distinct().toList();
        for (final String event : events) {
            if (event.equals(Extension.SHUTDOWN) && !isExternal) {
                throw ApiError.forbidden(
                        "Extension.InvalidEventType",
                        "only external extensions get SHUTDOWN, and /opt/extensions has no file "
                                + name);
            }
            if (!event.equals(Extension.INVOKE) && !event.equals(Extension.SHUTDOWN)) {
                throw ApiError.forbidden(
                        "Extension.InvalidEventType",
                        "the events are INVOKE and SHUTDOWN, not " + event);
            }
        }
        return events;
    }

    /** Completes the extension's current event, and answers the poll with its next one. */
    public void next(final String id, final Poll poll) throws ApiError {
        final Extension extension = find(id);
        final boolean isFirst = extension.isInitialising();
        extension.next(poll);
        if (isFirst) {
            host.onExtensionReady();
        }
    }

    /**
     * Handles a request to {@code init/error} or {@code exit/error}.
     *
     * @param reason the error's type and message.
     */
    public void failed(
            final String id, final boolean isAtInit, final String errorType, final String reason)
            throws ApiError {
        final Extension extension = find(id);
        if (errorType == null || errorType.isEmpty()) {
            throw ApiError.forbidden(
                    "Extension.MissingHeader", "Lambda-Extension-Function-Error-Type is missing");
        }
        if (isAtInit && !extension.isInitialising()) {
            throw wrongState(extension, "has already asked for an event");
        }
        extension.state = State.FAILED;
        host.onExtensionFailed(
                isAtInit ? "Extension.InitError" : "Extension.ExitError",
                "Extension " + extension.name + " reported " + reason);
    }

    /** Subscribes an extension to the Telemetry API or the Logs API. */
    public void subscribe(final String id, final boolean isLogsApi, final String body)
            throws ApiError {
        final Extension extension = find(id);
        final String api = Subscription.apiName(isLogsApi);
        if (isInitialised) {
            throw ApiError.forbidden(
                    api + ".SubscriptionClosed",
                    "extensions must subscribe while the sandbox starts");
        }
        final Subscription subscription = Subscription.parse(body, isLogsApi);
        if (!guest.hasOwnPorts()) {
            // Lambda's emulator gives this response, so extensions carry on without telemetry.
            final String text =
                    "the "
                            + api
                            + " API needs bubblewrap or runc: in the host's network, a port could be any program's";
            if (!hasWarned) {
                hasWarned = true;
                host.warn(text);
            }
            throw new ApiError(202, api + ".NotSupported", text);
        }
        if (telemetry.subscribe(extension.name, subscription)) {
            host.publish(
                    PlatformEvent.of(
                            isLogsApi ? "logsSubscription" : "telemetrySubscription",
                            new JsonText()
                                    .put("name", extension.name)
                                    .put("state", "Subscribed")
                                    .put("types", subscription.types()),
                            LogLevel.INFO));
        }
    }

    private Extension find(final String id) throws ApiError {
        if (id == null || id.isEmpty()) {
            throw ApiError.forbidden(
                    "Extension.MissingExtensionIdentifier",
                    "Lambda-Extension-Identifier is missing");
        }
        for (final Extension extension : all) {
            if (extension.id.equalsIgnoreCase(id)) {
                if (extension.state == State.FAILED || extension.state == State.EXITED) {
                    throw wrongState(extension, "has failed");
                }
                return extension;
            }
        }
        throw ApiError.forbidden(
                "Extension.UnknownExtensionIdentifier",
                "no extension of this sandbox has that identifier");
    }

    private static ApiError wrongState(final Extension extension, final String what) {
        return ApiError.forbidden(
                "Extension.InvalidExtensionState", "extension " + extension.name + " " + what);
    }
}
