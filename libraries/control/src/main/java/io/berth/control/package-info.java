/** Signed requests over HTTP to the control service of one process. */
package io.berth.control;
