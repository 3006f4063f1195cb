/**
 * The host checks of {@code berth doctor}. All files are read below a root directory, so that tests
 * can supply fake hosts.
 */
package io.berth.ops.doctor;
