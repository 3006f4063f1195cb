/** Computes when a schedule fires. This package is not public API. */
package io.berth.events.timetable;
