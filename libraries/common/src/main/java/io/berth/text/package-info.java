/** Formats numbers and untrusted text for people. */
package io.berth.text;
