package io.berth.simulation;

/**
 * One planned action of a simulation. Its time and random values depend only on the seed, its
 * stream and its ordinal, so that omitting it changes no other action.
 *
 * @param stream the source, such as {@code fault}, {@code operator} or a client's name.
 * @param ordinal the position in the stream, from 1.
 */
public record Act(String stream, long ordinal) {
    @Override
    public String toString() {
        return stream + ' ' + ordinal;
    }
}
