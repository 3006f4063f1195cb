/** Loads YAML and JSON files into one kind of tree, in which every value knows its line. */
package io.berth.templates.document;
