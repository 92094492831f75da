/** The newest restore point of each backup, so that every broker can report its age. */
@NullMarked
package dev.ritsem.broker.metadata.backup;

import org.jspecify.annotations.NullMarked;
