package io.berth.placement.view;

import io.berth.schemas.protocol.InvocationState;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** A ring of the most recent notes. Note objects are swapped in, never copied or allocated. */
final class NoteRing {
    private final CallNote[] notes;
    private int next;

    NoteRing(final int size) {
        notes = new CallNote[size];
        Arrays.setAll(notes, i -> new CallNote());
    }

    /** Stores the note in place of the oldest one, which it returns for reuse. */
    CallNote exchange(final CallNote note) {
        final CallNote oldest = notes[next];
        notes[next] = note;
        next = next + 1 == notes.length ? 0 : next + 1;
        return oldest;
    }

    /** Appends up to {@code most} matching notes to the list, newest first. */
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
