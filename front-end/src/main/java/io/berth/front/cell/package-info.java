/** The cell as routes see it: its clients, and Lambda's names for its functions. */
package io.berth.front.cell;
