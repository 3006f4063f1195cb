/** The read operations of CloudWatch Logs, over the logs that workers keep. */
package io.berth.front.logs;
