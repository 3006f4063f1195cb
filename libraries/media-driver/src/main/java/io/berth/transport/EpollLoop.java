package io.berth.transport;

import io.netty.channel.EventLoop;
import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Lets a Netty event loop borrow a {@link DutyCycle}. The loop watches the epoll descriptor of the
 * driver's selector, which is readable whenever one of the driver's sockets is.
 */
public final class EpollLoop implements DutyCycle.Loop {
    private final IoEventLoop loop;
    private final FileDescriptor selector;
    private IoRegistration registration;

    private EpollLoop(final IoEventLoop loop, final int descriptor) {
        this.loop = loop;
        selector = new FileDescriptor(descriptor);
    }

    /**
     * Lets the loop borrow the cycle. That needs Netty's epoll transport and {@code --add-opens
     * java.base/sun.nio.ch=ALL-UNNAMED}; without them the cycle stays on its own thread.
     *
     * @return whether the loop can borrow it.
     */
    public static boolean offer(final DutyCycle cycle, final EventLoop loop) {
        final int descriptor = cycle.descriptor();
        if (descriptor >= 0
                && Epoll.isAvailable()
                && loop instanceof final IoEventLoop io
                && io.isIoType(EpollIoHandler.class)) {
            cycle.offerTo(new EpollLoop(io, descriptor));
            return true;
        }
        return false;
    }

    @Override
    public boolean isCurrentThread() {
        return loop.inEventLoop() && !loop.isShuttingDown();
    }

    @Override
    public void execute(final Runnable task) {
        loop.execute(task);
    }

    @Override
    public boolean watch(final Runnable task) {
        // The future completes immediately, because this runs on the loop.
        registration = loop.register(new Handle(selector, task)).getNow();
        if (registration != null) {
            registration.submit(EpollIoOps.EPOLLIN);
        }
        return registration != null;
    }

    @Override
    public void unwatch() {
        try {
            registration.cancel();
        } catch (final RejectedExecutionException ignored) {
            // The loop has shut down, so there is nothing to cancel.
        }
    }

    private record Handle(FileDescriptor fd, Runnable task) implements EpollIoHandle {
        @Override
        public void handle(final IoRegistration registration, final IoEvent event) {
            task.run();
        }

        @Override
        public void close() {
            // The descriptor belongs to the selector.
        }
    }
}
