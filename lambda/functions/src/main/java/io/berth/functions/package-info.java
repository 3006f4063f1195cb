/** The platform's part of the catalog: the code, images, layers and event settings of functions. */
package io.berth.functions;
