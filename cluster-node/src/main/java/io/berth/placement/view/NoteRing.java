package io.berth.placement.view;

import io.berth.schemas.protocol.InvocationState;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** The last so many notes. They are exchanged, never copied or made. */
final class NoteRing {
    private final CallNote[] notes;
    private int next;

    NoteRing(final int size) {
        notes = new CallNote[size];
        Arrays.setAll(notes, i -> new CallNote());
    }

    /**
     * @return the oldest, whose place the note takes.
     */
    CallNote exchange(final CallNote note) {
        final CallNote oldest = notes[next];
        notes[next] = note;
        next = next + 1 == notes.length ? 0 : next + 1;
        return oldest;
    }

    /** Adds at most so many to the list, the newest first. */
    void find(final Predicate<CallNote> isWanted, final int most, final List<CallNote> found) {
        final int limit = found.size() + most;
        for (int back = 1; back <= notes.length && found.size() < limit; back++) {
            final CallNote note = notes[next - back + (back > next ? notes.length : 0)];
            if (note.state != InvocationState.NONE && isWanted.test(note)) {
                found.add(note);
            }
        }
    }
}
