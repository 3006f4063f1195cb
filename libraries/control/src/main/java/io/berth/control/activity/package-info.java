/** The messages that tell what functions have been doing on the workers during the last hour. */
package io.berth.control.activity;
