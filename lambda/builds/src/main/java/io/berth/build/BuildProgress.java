package io.berth.build;

/** Tells the user how builds proceed. All text may come from the project, and is untrusted. */
public interface BuildProgress {
    /** Shows a line that stays. */
    void announce(String line);

    /** Shows the latest line of a tool that is running, which may be skipped or overwritten. */
    void update(String line);
}
