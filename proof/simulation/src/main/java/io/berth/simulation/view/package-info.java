/** Read-only views of the state machine for the checkers. */
package io.berth.simulation.view;
