/** What people have on their disks, on its way to be the code of a function. */
package io.berth.ops.code;
