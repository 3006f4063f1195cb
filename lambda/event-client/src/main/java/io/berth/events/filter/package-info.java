/** The event filters of mappings, in the pattern language of EventBridge. */
package io.berth.events.filter;
