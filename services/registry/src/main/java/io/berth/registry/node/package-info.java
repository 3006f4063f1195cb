/** What all parts of the registry use of the node that hosts them. */
package io.berth.registry.node;
