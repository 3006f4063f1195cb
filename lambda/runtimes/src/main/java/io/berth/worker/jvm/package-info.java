/**
 * Programs that run inside a Java sandbox to make its start fast. They can use only the JDK and
 * Lambda's runtime client.
 */
package io.berth.worker.jvm;
