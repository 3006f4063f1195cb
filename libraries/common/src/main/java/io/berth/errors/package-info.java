/** The errors that libraries report, and that programs turn into HTTP statuses or exit codes. */
package io.berth.errors;
