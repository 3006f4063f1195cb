/** Runs functions as separate processes and serves them the AWS Lambda Runtime API. */
package io.berth.worker.process;
