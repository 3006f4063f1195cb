/** The nodes' store of documents and code, and the manifests by which a node knows what to keep. */
package io.berth.code;
