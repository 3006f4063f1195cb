/** Lambda's Invoke and InvokeWithResponseStream operations. */
package io.berth.front.invoke;
