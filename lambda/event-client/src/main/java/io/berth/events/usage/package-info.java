/** Usage metering: what workers report to the event store, and what tenants read from it. */
package io.berth.events.usage;
