package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.wire.SplitMix;

/**
 * Each worker's idle sandboxes in eviction order: by worth, then least recent use, then index. It
 * is an allocation-free treap whose priorities are hashed indices, so operations take expected
 * O(log n) time and the shape depends only on the contents.
 *
 * <p>Up to {@link WorkerTable#MAX_RECENT} recently idled sandboxes per worker stay outside the
 * tree, because they are usually reused soon. They are inserted on overflow or by {@link #settle}.
 */
public final class IdleOrder {
    private final WorkerTable workers;
    private final SandboxTable sandboxes;

    IdleOrder(final WorkerTable workers, final SandboxTable sandboxes) {
        this.workers = workers;
        this.sandboxes = sandboxes;
    }

    public boolean isEmpty(final int worker) {
        return workers.get(worker, WorkerTable.IDLE) == 0;
    }

    /** Inserts the worker's recently idled sandboxes into the tree. Call before {@link #first}. */
    public void settle(final int worker) {
        final int count = workers.get(worker, WorkerTable.RECENTS);
        for (int i = 0; i < count; i++) {
            final int sandbox = workers.get(worker, WorkerTable.RECENT[i]);
            sandboxes.set(sandbox, SandboxTable.RECENT_PLACE, 0);
            insert(worker, sandbox);
        }
        workers.set(worker, WorkerTable.RECENTS, 0);
    }

    /** Returns the first sandbox in the tree to evict, or -1. */
    public int first(final int worker) {
        final int root = workers.get(worker, WorkerTable.IDLE_ROOT);
        return root == NONE ? NONE : leftmost(root);
    }

    /** Returns the next sandbox in eviction order, or -1. */
    public int next(final int sandbox) {
        final int right = sandboxes.get(sandbox, SandboxTable.IDLE_RIGHT);
        if (right != NONE) {
            return leftmost(right);
        }
        int below = sandbox;
        int above = sandboxes.get(sandbox, SandboxTable.IDLE_PARENT);
        while (above != NONE && sandboxes.get(above, SandboxTable.IDLE_RIGHT) == below) {
            below = above;
            above = sandboxes.get(above, SandboxTable.IDLE_PARENT);
        }
        return above;
    }

    private int leftmost(final int from) {
        int sandbox = from;
        while (sandboxes.get(sandbox, SandboxTable.IDLE_LEFT) != NONE) {
            sandbox = sandboxes.get(sandbox, SandboxTable.IDLE_LEFT);
        }
        return sandbox;
    }

    /** Adds a sandbox. Its worth, idle time and token must not change until it is removed. */
    public void add(final int worker, final int sandbox) {
        workers.add(worker, WorkerTable.IDLE, 1);
        if (workers.get(worker, WorkerTable.RECENTS) == WorkerTable.MAX_RECENT) {
            settle(worker);
        }
        final int place = workers.get(worker, WorkerTable.RECENTS);
        workers.set(worker, WorkerTable.RECENT[place], sandbox);
        workers.set(worker, WorkerTable.RECENTS, place + 1);
        sandboxes.set(sandbox, SandboxTable.RECENT_PLACE, place + 1);
    }

    public void remove(final int worker, final int sandbox) {
        workers.add(worker, WorkerTable.IDLE, -1);
        final int place = sandboxes.get(sandbox, SandboxTable.RECENT_PLACE);
        if (place == 0) {
            takeOut(worker, sandbox);
            return;
        }
        final int last = workers.get(worker, WorkerTable.RECENTS) - 1;
        if (place - 1 != last) {
            final int moved = workers.get(worker, WorkerTable.RECENT[last]);
            workers.set(worker, WorkerTable.RECENT[place - 1], moved);
            sandboxes.set(moved, SandboxTable.RECENT_PLACE, place);
        }
        workers.set(worker, WorkerTable.RECENTS, last);
        sandboxes.set(sandbox, SandboxTable.RECENT_PLACE, 0);
    }

    private void insert(final int worker, final int sandbox) {
        int above = NONE;
        int at = workers.get(worker, WorkerTable.IDLE_ROOT);
        while (at != NONE) {
            above = at;
            at =
                    isBefore(sandbox, at)
                            ? sandboxes.get(at, SandboxTable.IDLE_LEFT)
                            : sandboxes.get(at, SandboxTable.IDLE_RIGHT);
        }
        sandboxes.set(sandbox, SandboxTable.IDLE_PARENT, above);
        if (above == NONE) {
            workers.set(worker, WorkerTable.IDLE_ROOT, sandbox);
        } else if (isBefore(sandbox, above)) {
            sandboxes.set(above, SandboxTable.IDLE_LEFT, sandbox);
        } else {
            sandboxes.set(above, SandboxTable.IDLE_RIGHT, sandbox);
        }
        int parent = above;
        while (parent != NONE && isAbove(sandbox, parent)) {
            rotateUp(worker, sandbox, parent);
            parent = sandboxes.get(sandbox, SandboxTable.IDLE_PARENT);
        }
    }

    private void takeOut(final int worker, final int sandbox) {
        int child = higherChild(sandbox);
        while (child != NONE) {
            rotateUp(worker, child, sandbox);
            child = higherChild(sandbox);
        }
        replace(worker, sandboxes.get(sandbox, SandboxTable.IDLE_PARENT), sandbox, NONE);
        sandboxes.set(sandbox, SandboxTable.IDLE_PARENT, NONE);
    }

    private int higherChild(final int sandbox) {
        final int left = sandboxes.get(sandbox, SandboxTable.IDLE_LEFT);
        final int right = sandboxes.get(sandbox, SandboxTable.IDLE_RIGHT);
        if (left == NONE || right == NONE) {
            return left == NONE ? right : left;
        }
        return isAbove(left, right) ? left : right;
    }

    /** Rotates a child into its parent's position. */
    private void rotateUp(final int worker, final int child, final int parent) {
        final int above = sandboxes.get(parent, SandboxTable.IDLE_PARENT);
        final int moved;
        if (sandboxes.get(parent, SandboxTable.IDLE_LEFT) == child) {
            moved = sandboxes.get(child, SandboxTable.IDLE_RIGHT);
            sandboxes.set(parent, SandboxTable.IDLE_LEFT, moved);
            sandboxes.set(child, SandboxTable.IDLE_RIGHT, parent);
        } else {
            moved = sandboxes.get(child, SandboxTable.IDLE_LEFT);
            sandboxes.set(parent, SandboxTable.IDLE_RIGHT, moved);
            sandboxes.set(child, SandboxTable.IDLE_LEFT, parent);
        }
        if (moved != NONE) {
            sandboxes.set(moved, SandboxTable.IDLE_PARENT, parent);
        }
        sandboxes.set(parent, SandboxTable.IDLE_PARENT, child);
        sandboxes.set(child, SandboxTable.IDLE_PARENT, above);
        replace(worker, above, parent, child);
    }

    private void replace(final int worker, final int above, final int old, final int now) {
        if (above == NONE) {
            workers.set(worker, WorkerTable.IDLE_ROOT, now);
        } else if (sandboxes.get(above, SandboxTable.IDLE_LEFT) == old) {
            sandboxes.set(above, SandboxTable.IDLE_LEFT, now);
        } else {
            sandboxes.set(above, SandboxTable.IDLE_RIGHT, now);
        }
    }

    /** Returns whether sandbox a is evicted before sandbox b. */
    boolean isBefore(final int a, final int b) {
        if (sandboxes.get(a, SandboxTable.WORTH) != sandboxes.get(b, SandboxTable.WORTH)) {
            return sandboxes.get(a, SandboxTable.WORTH) < sandboxes.get(b, SandboxTable.WORTH);
        }
        if (sandboxes.get(a, SandboxTable.SINCE_NS) != sandboxes.get(b, SandboxTable.SINCE_NS)) {
            return sandboxes.get(a, SandboxTable.SINCE_NS)
                    < sandboxes.get(b, SandboxTable.SINCE_NS);
        }
        if (sandboxes.get(a, SandboxTable.TOKEN) != sandboxes.get(b, SandboxTable.TOKEN)) {
            return sandboxes.get(a, SandboxTable.TOKEN) < sandboxes.get(b, SandboxTable.TOKEN);
        }
        return a < b;
    }

    private static boolean isAbove(final int a, final int b) {
        final long mixA = SplitMix.mix(a);
        final long mixB = SplitMix.mix(b);
        return mixA > mixB || (mixA == mixB && a < b);
    }
}
