package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

/**
 * A doubly linked list of records of one table, whose links and ends are columns of tables: it
 * allocates nothing.
 */
public final class IndexList {
    private final RecordTable owners;
    private final IntColumn headColumn;
    private final IntColumn tailColumn;
    private final RecordTable items;
    private final IntColumn previousColumn;
    private final IntColumn nextColumn;

    IndexList(
            final RecordTable owners,
            final IntColumn headColumn,
            final IntColumn tailColumn,
            final RecordTable items,
            final IntColumn previousColumn,
            final IntColumn nextColumn) {
        this.owners = owners;
        this.headColumn = headColumn;
        this.tailColumn = tailColumn;
        this.items = items;
        this.previousColumn = previousColumn;
        this.nextColumn = nextColumn;
    }

    public int first(final int owner) {
        return owners.get(owner, headColumn);
    }

    public int last(final int owner) {
        return owners.get(owner, tailColumn);
    }

    public int next(final int item) {
        return items.get(item, nextColumn);
    }

    public int previous(final int item) {
        return items.get(item, previousColumn);
    }

    public boolean isEmpty(final int owner) {
        return first(owner) == NONE;
    }

    public void addFirst(final int owner, final int item) {
        final int head = first(owner);
        items.set(item, previousColumn, NONE);
        items.set(item, nextColumn, head);
        owners.set(owner, headColumn, item);
        if (head == NONE) {
            owners.set(owner, tailColumn, item);
        } else {
            items.set(head, previousColumn, item);
        }
    }

    public void addLast(final int owner, final int item) {
        final int tail = last(owner);
        items.set(item, previousColumn, tail);
        items.set(item, nextColumn, NONE);
        owners.set(owner, tailColumn, item);
        if (tail == NONE) {
            owners.set(owner, headColumn, item);
        } else {
            items.set(tail, nextColumn, item);
        }
    }

    public void addAfter(final int owner, final int place, final int item) {
        final int next = next(place);
        if (next == NONE) {
            addLast(owner, item);
            return;
        }
        items.set(item, previousColumn, place);
        items.set(item, nextColumn, next);
        items.set(place, nextColumn, item);
        items.set(next, previousColumn, item);
    }

    public void remove(final int owner, final int item) {
        final int previous = previous(item);
        final int next = next(item);
        assert (previous == NONE ? first(owner) : next(previous)) == item
                        && (next == NONE ? last(owner) : previous(next)) == item
                : "the item is in this owner's list";
        if (previous == NONE) {
            owners.set(owner, headColumn, next);
        } else {
            items.set(previous, nextColumn, next);
            items.set(item, previousColumn, NONE);
        }
        if (next == NONE) {
            owners.set(owner, tailColumn, previous);
        } else {
            items.set(next, previousColumn, previous);
            items.set(item, nextColumn, NONE);
        }
    }
}
