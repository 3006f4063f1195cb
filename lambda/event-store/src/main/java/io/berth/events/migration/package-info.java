/**
 * The rules of feature level 3, that of release 0.3. A leader of this release writes no entry below
 * level 5, so they apply only to the tail of an old log, or under a leader of release 0.5.
 */
package io.berth.events.migration;
