/** Read-only views of the state for operators and tests. No decision depends on them. */
package io.berth.placement.view;
