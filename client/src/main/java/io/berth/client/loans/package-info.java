/** The slots of attached servers that a front end borrows (rule 76). This package is internal. */
package io.berth.client.loans;
