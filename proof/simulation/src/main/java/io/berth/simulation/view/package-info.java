/** What the checkers can see of the state machine. */
package io.berth.simulation.view;
