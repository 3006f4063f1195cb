/** Invoke and InvokeWithResponseStream. */
package io.berth.front.invoke;
