/** {@code berth bench cold}: measures cold calls over HTTP, in turns with another build. */
package io.berth.proof.cold;
