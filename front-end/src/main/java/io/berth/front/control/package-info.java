/** Lambda's control plane. All that it knows is in the cell, so any front end can answer. */
package io.berth.front.control;
