/**
 * Reads container images from archives and registries into the code store. A front end starts with
 * {@link io.berth.image.Registries}, and a command with {@link io.berth.image.UserImages}.
 */
package io.berth.image;
