/** The page for people: its files, and what it asks of the cell for the tenant of its visitor. */
package io.berth.front.page;
