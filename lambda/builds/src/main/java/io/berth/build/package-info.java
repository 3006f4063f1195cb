/**
 * Builds the code of functions and layers on the user's machine, with each ecosystem's own tools.
 * {@link io.berth.build.Builder} is the entry point, and each {@code BuildRecipe} knows one
 * ecosystem.
 */
package io.berth.build;
