/** Long runs that look for resources that keep growing. */
@NullMarked
package dev.ritsem.multijvm.soak;

import org.jspecify.annotations.NullMarked;
