/** The names that Berth shares with AWS. */
package io.berth.aws;
