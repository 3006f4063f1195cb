package io.berth.registry.access;

import io.berth.control.ControlException;
import io.berth.control.SelfRestart;
import io.berth.control.front.FrontEndPoll;
import io.berth.control.requests.HttpQuery;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The front ends that a leader expects, and their latest polls. The cluster's keys say which to
 * expect, so a new leader also misses those that are down. Thread-safe.
 */
final class FrontEndRoster {

    private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(2L * FrontEndPoll.WAIT_MS);
    private static final int MAX_PER_KEY = 64;
    private static final FrontEndPoll NO_POLL =
            new FrontEndPoll(
                    "", false, false, false, 0, 0, "", "", 0, new SelfRestart.Outlook(0, ""));

    private final LongSupplier clock;
    private final List<Seat> seats = new ArrayList<>();

    /** One run of a front end. */
    static final class Seat {
        /** An operator's latest restart order, or 0. */
        volatile long order;

        /** The queries that wait for its next poll. */
        final Queue<HttpQuery.Question> questions = new ConcurrentLinkedQueue<>();

        /** The name of its key, or empty if the cluster does not know the key. */
        private final String name;

        private final String source;
        private final String url;
        private FrontEndPoll poll;
        private long heardNs;
        private OptionalLong acceptedNs = OptionalLong.empty();
        private long revision = -1;
        private String problem = "";

        private Seat(final String name, final String source, final String url) {
            this.name = name;
            this.source = source;
            this.url = url;
        }

        /** Names it for tenants, who are not told its address. */
        String title() {
            return name.isEmpty() ? FrontEndState.WITHOUT_KEY : name;
        }

        List<HttpQuery.Question> takeQuestions() {
            return Stream.generate(questions::poll).takeWhile(Objects::nonNull).toList();
        }
    }

    /** The front ends that can be asked about a tenant, and the reason for each that cannot. */
    record Audience(List<Seat> seats, Map<String, String> absent) {}

    FrontEndRoster(final LongSupplier clock) {
        this.clock = clock;
    }

    /** Records a poll from this IP address. The grant is null if the cluster needs no key. */
    synchronized Seat onPoll(final Grant grant, final String source, final FrontEndPoll poll)
            throws ControlException {
        final String name = grant == null ? "" : grant.name();
        Seat seat =
                seats.stream()
                        .filter(
                                one ->
                                        one.name.equals(name)
                                                && one.poll.restart().run() == poll.restart().run())
                        .findFirst()
                        .orElse(null);
        if (seat == null) {
            final String url =
                    poll.url()
                            .replaceFirst(
                                    "//(0\\.0\\.0\\.0|\\[[0:]+]):",
                                    "//"
                                            + (source.contains(":") ? '[' + source + ']' : source)
                                            + ':');
            // A new run replaces its predecessor, which may have had another port.
            seats.removeIf(
                    one ->
                            one.source.equals(source)
                                    && (one.name.equals(name) || one.name.isEmpty())
                                    && (addressOf(one.url).equals(addressOf(url))
                                            || !isConnected(one)));
            if (seats.stream().filter(one -> one.name.equals(name)).count() >= MAX_PER_KEY) {
                throw new ControlException(
                        ControlException.REFUSED,
                        "too many front ends share this key: give each its own");
            }
            seat = new Seat(name, source, url);
            seats.add(seat);
        }
        seat.poll = poll;
        seat.heardNs = clock.getAsLong();
        return seat;
    }

    private static String addressOf(final String url) {
        return url.substring(url.indexOf(':') + 1);
    }

    /** Records that a poll will get an update, which can carry questions. */
    synchronized void onAccepted(final Seat seat) {
        seat.acceptedNs = OptionalLong.of(clock.getAsLong());
    }

    /** {@code tenant} is empty for all tenants. */
    synchronized Audience audience(final AccessList keys, final String tenant) {
        final List<Seat> present = new ArrayList<>();
        final Map<String, String> absent = new TreeMap<>();
        for (final FrontEndState state : list(keys)) {
            if (tenant.isEmpty() || state.owns(tenant)) {
                seats.stream()
                        .filter(seat -> seat.poll == state.last() && canBeAsked(seat))
                        .findFirst()
                        .ifPresentOrElse(
                                present::add,
                                () -> absent.put(state.name(), "it is down or cut off"));
            }
        }
        return new Audience(present, absent);
    }

    private boolean canBeAsked(final Seat seat) {
        return seat.acceptedNs.isPresent()
                && clock.getAsLong() - seat.acceptedNs.getAsLong() < SILENCE_NS;
    }

    synchronized void confirm(final Seat seat, final long revision, final String problem) {
        seat.revision = revision;
        seat.problem = problem;
    }

    /** Passes a restart order to that run of a front end, if it is known. */
    synchronized void order(final long run, final long order) {
        seats.stream()
                .filter(seat -> seat.poll.restart().run() == run)
                .forEach(seat -> seat.order = order);
    }

    synchronized List<FrontEndState> list(final AccessList keys) {
        seats.removeIf(
                seat -> seat.name.isEmpty() ? keys.isRequired() : keys.current(seat.name) == null);
        final List<FrontEndState> all = new ArrayList<>();
        for (final Seat seat : seats) {
            final Grant grant = keys.current(seat.name);
            all.add(
                    new FrontEndState(
                            seat.title(),
                            grant == null || grant.mayDoEverything()
                                    ? List.of(Grant.ALL_TENANTS)
                                    : grant.tenants(),
                            seat.url,
                            isConnected(seat),
                            seat.revision,
                            seat.problem,
                            seat.poll));
        }
        for (final Grant grant : keys.grants()) {
            if (grant.isFrontEnd()
                    && !grant.isWithdrawn()
                    && all.stream().noneMatch(one -> one.name().equals(grant.name()))) {
                all.add(
                        new FrontEndState(
                                grant.name(), grant.tenants(), "", false, -1, "", NO_POLL));
            }
        }
        all.sort(Comparator.comparing(FrontEndState::toString));
        return all;
    }

    private boolean isConnected(final Seat seat) {
        return clock.getAsLong() - seat.heardNs < SILENCE_NS;
    }
}
