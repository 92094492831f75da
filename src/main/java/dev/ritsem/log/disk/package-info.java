/**
 * Access to files: the {@link dev.ritsem.log.disk.Disk} through which all of it goes, so that tests
 * can simulate the loss of data that was not flushed; the names of Kafka's files; small files that
 * are replaced in one step; and the faults of all these.
 *
 * <p>May use: {@code model}. Start reading at {@link dev.ritsem.log.disk.Disk}.
 */
@NullMarked
package dev.ritsem.log.disk;

import org.jspecify.annotations.NullMarked;
