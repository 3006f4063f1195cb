package io.berth.worker.conformance;

/**
 * The names and defaults of a language's cases.
 *
 * @param name names the directories of its bootstrap and its cases, and its page of the manual.
 * @param runtime the runtime of a case that names none, such as {@code nodejs20.x}.
 * @param file the name of a source file that has none.
 * @param handler the handler of a case that names none.
 */
record Language(String name, String runtime, String file, String handler) {}
