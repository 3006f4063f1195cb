package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

/**
 * Two allocation-free leftist heaps per owner record: items to try next, and items set aside until
 * something changes for the owner. All operations, including merging, take logarithmic time.
 * Removal order depends only on the unique keys, so the links are not part of the state.
 *
 * <p>An item is in at most one heap, and its key must not change while it is there.
 */
public abstract class LeftistHeap {
    private final RecordTable owners;
    private final IntColumn firstColumn;
    private final IntColumn asideColumn;
    private final RecordTable items;
    private final IntColumn leftColumn;
    private final IntColumn rightColumn;
    private final IntColumn parentColumn;
    private final IntColumn rankColumn;

    LeftistHeap(
            final RecordTable owners,
            final IntColumn firstColumn,
            final IntColumn asideColumn,
            final RecordTable items,
            final IntColumn leftColumn,
            final IntColumn rightColumn,
            final IntColumn parentColumn,
            final IntColumn rankColumn) {
        this.owners = owners;
        this.firstColumn = firstColumn;
        this.asideColumn = asideColumn;
        this.items = items;
        this.leftColumn = leftColumn;
        this.rightColumn = rightColumn;
        this.parentColumn = parentColumn;
        this.rankColumn = rankColumn;
    }

    /** Returns whether item a precedes item b; never true in both directions. */
    abstract boolean isBefore(int a, int b);

    abstract int ownerOf(int item);

    /** Returns the owner's next item to try, or -1. */
    public final int first(final int owner) {
        return owners.get(owner, firstColumn);
    }

    /** Returns the owner's first set-aside item, or -1. */
    public final int firstAside(final int owner) {
        return owners.get(owner, asideColumn);
    }

    public final void add(final int item) {
        addTo(firstColumn, item);
    }

    public final void setAside(final int item) {
        addTo(asideColumn, item);
    }

    private void addTo(final IntColumn rootColumn, final int item) {
        final int owner = ownerOf(item);
        owners.set(owner, rootColumn, add(owners.get(owner, rootColumn), item));
    }

    public final void remove(final int item) {
        final int owner = ownerOf(item);
        final IntColumn rootColumn = firstAside(owner) == item ? asideColumn : firstColumn;
        owners.set(owner, rootColumn, remove(owners.get(owner, rootColumn), item));
    }

    /** Merges the owner's set-aside items back into the main heap. */
    public final void takeBack(final int owner) {
        final int aside = firstAside(owner);
        if (aside != NONE) {
            owners.set(owner, firstColumn, merge(first(owner), aside));
            owners.set(owner, asideColumn, NONE);
        }
    }

    /** Adds the item to the heap with this root (-1 if empty) and returns the new root. */
    private int add(final int root, final int item) {
        items.set(item, leftColumn, NONE);
        items.set(item, rightColumn, NONE);
        items.set(item, rankColumn, 1);
        items.set(item, parentColumn, NONE);
        return merge(root, item);
    }

    /** Merges two heaps and returns the root. */
    private int merge(final int a, final int b) {
        if (a == NONE || b == NONE) {
            return a == NONE ? b : a;
        }
        final int first = isBefore(b, a) ? b : a;
        final int second = first == a ? b : a;
        final int right = merge(items.get(first, rightColumn), second);
        items.set(first, rightColumn, right);
        items.set(right, parentColumn, first);
        level(first);
        return first;
    }

    /** Removes the item and returns the new root, or -1 if the heap is now empty. */
    private int remove(final int root, final int item) {
        final int parent = items.get(item, parentColumn);
        final int below = merge(items.get(item, leftColumn), items.get(item, rightColumn));
        if (below != NONE) {
            items.set(below, parentColumn, parent);
        }
        items.set(item, leftColumn, NONE);
        items.set(item, rightColumn, NONE);
        items.set(item, parentColumn, NONE);
        if (parent == NONE) {
            return root == item ? below : root;
        }
        final IntColumn side = items.get(parent, leftColumn) == item ? leftColumn : rightColumn;
        items.set(parent, side, below);
        int at = parent;
        while (at != NONE && level(at)) {
            at = items.get(at, parentColumn);
        }
        return root;
    }

    /** Moves the longer spine to the left and returns whether the item's rank changed. */
    private boolean level(final int item) {
        final int left = items.get(item, leftColumn);
        final int right = items.get(item, rightColumn);
        if (rank(left) < rank(right)) {
            items.set(item, leftColumn, right);
            items.set(item, rightColumn, left);
        }
        final int least = rank(left) < rank(right) ? rank(left) : rank(right);
        final boolean isChanged = items.get(item, rankColumn) != least + 1;
        items.set(item, rankColumn, least + 1);
        return isChanged;
    }

    private int rank(final int item) {
        return item == NONE ? 0 : items.get(item, rankColumn);
    }
}
