/** The front end's process: Lambda's API over HTTP before a cell. It keeps no state. */
package io.berth.front;
