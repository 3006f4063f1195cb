/** The web console: its static files, and its queries to the cluster for the user's tenant. */
package io.berth.front.page;
