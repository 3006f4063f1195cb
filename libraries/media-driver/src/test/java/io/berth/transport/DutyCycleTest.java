package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A cycle with a real socket and real event loops. Its clock moves only when a test moves it, and
 * no turn is due by itself, so a lost wake-up makes a test time out.
 */
@Timeout(30)
class DutyCycleTest implements DutyCycle.Duty {
    private static final long FOR_EVER_NS = TimeUnit.MINUTES.toNanos(10);

    private final AtomicLong nowNs = new AtomicLong();
    private final SocketWaiter waiter = SocketWaiter.open();
    private final DutyCycle cycle = new DutyCycle(waiter, waiter::wake, nowNs::get);
    private final Queue<Runnable> jobs = new ConcurrentLinkedQueue<>();
    private final BlockingQueue<Thread> receivers = new LinkedBlockingQueue<>();
    private final AtomicBoolean isInTurn = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Semaphore unblock = new Semaphore(0);
    private final Thread own = new Thread(this::runCycle, "own");
    private EventLoopGroup loops;
    private EventLoop loop;
    private DatagramChannel socket;
    private volatile long longestWaitNs = FOR_EVER_NS;
    private volatile Runnable eachTurn = () -> {};
    private volatile int endlessWork;
    private volatile boolean isOver;

    @BeforeEach
    void start() throws IOException {
        assumeTrue(Epoll.isAvailable(), "Netty's epoll transport is not available");
        socket = Fixtures.loopbackSocket();
        waiter.add(socket);
        loops = new MultiThreadIoEventLoopGroup(2, EpollIoHandler.newFactory());
        loops.forEach(each -> assertTrue(EpollLoop.offer(cycle, (EventLoop) each)));
        loop = loops.next();
        own.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        unblock.release();
        isOver = true;
        cycle.wake();
        own.join();
        if (loops != null) {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
        }
        CloseHelper.closeAll(socket, waiter);
    }

    @Test
    void shouldRunTurnsAndReadSocketsOnTheOnlyLoopThatBringsWork() throws Exception {
        final Thread borrower = lend();

        for (int i = 0; i < 100; i++) {
            assertSame(borrower, runnerOfJobFrom(loop));
            assertSame(borrower, receiverOfDatagram());
            awaitIdleTurn();
        }
    }

    @Test
    void shouldWatchASocketThatIsOpenedWhileTheCycleIsLent() throws Exception {
        final Thread borrower = lend();
        final DatagramChannel first = socket;
        final DatagramChannel second = Fixtures.loopbackSocket();

        try (first) {
            run(
                    loop,
                    () -> {
                        socket = second;
                        waiter.add(second);
                    });
            assertSame(borrower, receiverOfDatagram());
        }
    }

    @Test
    void shouldTakeTheCycleBackFromALoopThatBlocks() throws Exception {
        final Thread borrower = lend();
        final CompletableFuture<Thread> job = new CompletableFuture<>();
        final CompletableFuture<Void> blocked = new CompletableFuture<>();
        loop.execute(
                () -> {
                    jobs.add(() -> job.complete(Thread.currentThread()));
                    cycle.wake();
                    blocked.complete(null);
                    unblock.acquireUninterruptibly();
                });
        blocked.get();

        nowNs.addAndGet(DutyCycle.LOAN_NS);

        assertSame(own, job.get());
        assertSame(own, receiverOfDatagram());
        unblock.release();
        assertSame(borrower, lend());
    }

    @Test
    void shouldTakeTheCycleBackFromALoopThatBringsWorkButIsTooBusyToDoIt() throws Exception {
        lend();
        final CompletableFuture<Thread> job = new CompletableFuture<>();

        loop.execute(
                () -> {
                    jobs.add(() -> job.complete(Thread.currentThread()));
                    for (int i = 0; i < 4; i++) {
                        nowNs.addAndGet(DutyCycle.LOAN_NS / 4);
                        cycle.wake();
                    }
                    unblock.acquireUninterruptibly();
                });

        assertSame(own, job.get());
    }

    @Test
    void shouldRenewTheLoanOfALoopThatDoesItsWork() throws Exception {
        final Thread borrower = lend();

        for (int i = 0; i < 20; i++) {
            nowNs.addAndGet(DutyCycle.LOAN_NS / 4);
            assertSame(borrower, runnerOfJobFrom(loop));
            awaitIdleTurn();
        }
    }

    @Test
    void shouldKeepTheTimersOfALentCycleWhileItsLoopBlocks() throws Exception {
        lend();
        final long soonNs = DutyCycle.LOAN_NS / 10;
        run(loop, () -> longestWaitNs = soonNs);
        blockLoop();
        final CompletableFuture<Thread> turn = new CompletableFuture<>();
        eachTurn = () -> turn.complete(Thread.currentThread());

        nowNs.addAndGet(soonNs);

        assertSame(own, turn.get());
    }

    @Test
    void shouldLeaveTheTurnsToTheOwnThreadWhileSeveralThreadsBringWork() throws Exception {
        final Thread borrower = lend();
        final EventLoop other = loops.next();

        for (int i = 0; i < 20; i++) {
            assertSame(own, runnerOfJobFrom(i % 4 == 0 ? null : other));
            assertSame(own, runnerOfJobFrom(loop));
            assertSame(own, receiverOfDatagram());
            nowNs.addAndGet(DutyCycle.LOAN_NS / 4);
        }
        nowNs.addAndGet(DutyCycle.LOAN_NS);

        assertSame(borrower, lend());
    }

    @Test
    void shouldGiveEndlessWorkToTheOwnThread() throws Exception {
        final Thread borrower = lend();
        final AtomicInteger turnsOfLoop = new AtomicInteger();
        final CompletableFuture<Void> turnOfOwn = new CompletableFuture<>();

        run(
                loop,
                () -> {
                    endlessWork = 1;
                    eachTurn =
                            () -> {
                                if (Thread.currentThread() == borrower) {
                                    turnsOfLoop.incrementAndGet();
                                } else {
                                    turnOfOwn.complete(null);
                                }
                            };
                });

        turnOfOwn.get();
        loop.submit(() -> {}).get();
        assertTrue(turnsOfLoop.get() <= DutyCycle.MAX_TURNS, turnsOfLoop + " turns");
    }

    @Test
    void shouldThrowOnTheOwnThreadWhatATurnHasThrownOnTheLoop() throws Exception {
        final Thread borrower = lend();
        final Error problem = new OutOfMemoryError("injected");

        final Thread runner =
                run(
                        loop,
                        () -> {
                            throw problem;
                        });

        assertSame(borrower, runner);
        assertSame(problem, assertThrows(ExecutionException.class, ended::get).getCause());
    }

    @Test
    void shouldRunNoTurnAfterTheEnd() throws Exception {
        lend();
        run(loop, () -> isOver = true);
        ended.get();
        final AtomicInteger turns = new AtomicInteger();
        eachTurn = turns::incrementAndGet;
        isOver = false;

        sendDatagram();
        loop.submit(cycle::wake).get();
        loop.submit(() -> {}).get();

        assertEquals(0, turns.get());
    }

    @Test
    void shouldLoseNoWorkWhileTheCycleChangesHands() throws Exception {
        final Random random = new Random(1);
        final List<EventLoop> sources = List.of(loop, loops.next());
        int byLoops = 0;
        for (int i = 0; i < 5_000; i++) {
            final int choice = random.nextInt(20);
            if (choice == 0) {
                runnerOfJobFrom(null);
            } else if (choice < 4) {
                receiverOfDatagram();
            } else {
                final CompletableFuture<Thread> runner = submit(sources.get(i / 100 % 2), () -> {});
                nowNs.addAndGet(random.nextInt(4) == 0 ? DutyCycle.LOAN_NS : 0);
                byLoops += runner.get() == own ? 0 : 1;
            }
        }
        assertTrue(byLoops > 0);
        assertFalse(ended.isDone());
    }

    @Test
    void shouldNotOfferTheCycleToALoopWithoutEpoll() throws Exception {
        final EventLoopGroup nio = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            assertFalse(EpollLoop.offer(cycle, nio.next()));
            assertSame(own, runnerOfJobFrom(nio.next()));
            assertSame(own, runnerOfJobFrom(nio.next()));
        } finally {
            nio.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
        }
    }

    /**
     * Lends the cycle to the loop, and waits until the own thread rests. Returns the loop's thread.
     */
    private Thread lend() throws Exception {
        loop.submit(cycle::wake).get();
        // The second park comes after every turn that the own thread was asked for.
        final long parks = parksOfOwnThread() + 2;
        while (parksOfOwnThread() < parks) {
            assertFalse(Thread.interrupted(), "the own thread does not park");
            Thread.yield();
        }
        final Thread borrower = runnerOfJobFrom(loop);
        assertNotSame(own, borrower);
        // A turn with work is followed by another, which could take the test's next job.
        awaitIdleTurn();
        return borrower;
    }

    private long parksOfOwnThread() {
        return ManagementFactory.getThreadMXBean().getThreadInfo(own.getId()).getWaitedCount();
    }

    /** Without an idle turn between its jobs, the loop hands the cycle back after MAX_TURNS. */
    private void awaitIdleTurn() throws Exception {
        loop.submit(() -> {}).get();
        loop.submit(() -> {}).get();
    }

    private void blockLoop() throws Exception {
        final CompletableFuture<Void> blocked = new CompletableFuture<>();
        awaitIdleTurn();
        loop.execute(
                () -> {
                    blocked.complete(null);
                    unblock.acquireUninterruptibly();
                });
        blocked.get();
    }

    private Thread runnerOfJobFrom(final EventLoop source) throws Exception {
        return run(source, () -> {});
    }

    private Thread run(final EventLoop source, final Runnable job) throws Exception {
        return submit(source, job).get();
    }

    /**
     * @param source brings the job; null for the thread of the test.
     * @return completes with the thread that has run the job.
     */
    private CompletableFuture<Thread> submit(final EventLoop source, final Runnable job) {
        final CompletableFuture<Thread> runner = new CompletableFuture<>();
        final Runnable bring =
                () -> {
                    jobs.add(
                            () -> {
                                try {
                                    job.run();
                                } finally {
                                    runner.complete(Thread.currentThread());
                                }
                            });
                    cycle.wake();
                };
        if (source == null) {
            bring.run();
        } else {
            source.execute(bring);
        }
        return runner;
    }

    private Thread receiverOfDatagram() throws Exception {
        sendDatagram();
        return receivers.take();
    }

    private void sendDatagram() throws IOException {
        try (DatagramChannel sender = DatagramChannel.open()) {
            sender.send(ByteBuffer.allocate(8), socket.getLocalAddress());
        }
    }

    private void runCycle() {
        try {
            cycle.run(this);
            ended.complete(null);
        } catch (final RuntimeException | Error problem) {
            ended.completeExceptionally(problem);
        }
    }

    @Override
    public int doWork() {
        assertFalse(isInTurn.getAndSet(true), "two turns at once");
        try {
            eachTurn.run();
            final Runnable job = jobs.poll();
            if (job != null) {
                job.run();
                return 1;
            }
            if (socket.receive(ByteBuffer.allocate(8)) != null) {
                receivers.add(Thread.currentThread());
                return 1;
            }
            return endlessWork;
        } catch (final IOException problem) {
            throw new UncheckedIOException(problem);
        } finally {
            isInTurn.set(false);
        }
    }

    @Override
    public void idle(final int work) {
        if (work > 0) {
            waiter.worked();
        } else {
            waiter.await(longestWaitNs);
        }
    }

    @Override
    public long longestWaitNs() {
        return longestWaitNs;
    }

    @Override
    public boolean isOver() {
        return isOver;
    }
}
