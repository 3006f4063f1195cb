/** Plans and carries out the deployment of an application, as changes to the catalog. */
package io.berth.deploy;
