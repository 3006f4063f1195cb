/** The API for Java functions. These are the only worker classes that a function can see. */
package io.berth.worker.function;
