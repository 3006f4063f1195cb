/** Finds a project's template, and reads it in whichever format it has. */
package io.berth.templates.project;
