/**
 * Makes old versions of the AWS SDK for Java use the endpoint variables. These classes run in a
 * function's JVM, against its own SDK. The worker only copies them.
 */
package io.berth.worker.jvm.sdks;
