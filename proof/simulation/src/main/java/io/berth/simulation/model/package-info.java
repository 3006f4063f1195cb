/** The time, random numbers and records that simulated processes share with their checkers. */
package io.berth.simulation.model;
