/** {@code berth runtimes}, which installs interpreters and the AWS SDK on a worker's host. */
package io.berth.ops.runtimes;
