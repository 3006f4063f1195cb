package io.berth.placement.state;

/** A text column, stored outside the rows. {@code place} is its index among the table's texts. */
record TextColumn(int place) {}
