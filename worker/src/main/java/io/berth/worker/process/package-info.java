/** Functions in processes of their own, and the Runtime API of AWS Lambda that serves them. */
package io.berth.worker.process;
