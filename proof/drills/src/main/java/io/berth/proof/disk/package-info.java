/** Drills in which disks lose power or return wrong data. */
package io.berth.proof.disk;
