/** A cluster that runs in the JVM of a unit test. */
package io.berth.embedded;
