/** Reads YAML and JSON files into trees whose values know their lines. */
package io.berth.document;
