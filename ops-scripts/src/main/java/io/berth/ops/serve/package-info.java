/** {@code berth serve}: a node, a worker and a front end in one process. */
package io.berth.ops.serve;
