package io.berth.ops;

/** A test or benchmark command, which {@code berth} offers if its jar is on the class path. */
public interface ProofCommand {}
