/** Runs a request once, however often and wherever its SDK sends it. */
package io.berth.front.repeat;
