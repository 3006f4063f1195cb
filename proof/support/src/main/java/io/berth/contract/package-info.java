/**
 * Reads the tables of {@code docs/internals/protocol/tables.md} for the tests and checkers that use
 * them.
 */
package io.berth.contract;
