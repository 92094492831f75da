/**
 * Access to files: the {@link dev.ritsem.broker.log.disk.Disk} through which all of it goes, so
 * that tests can simulate the loss of data that was not flushed; the names of Kafka's files; small
 * files that are replaced in one step; and the faults of all these.
 *
 * <p>Start reading at {@link dev.ritsem.broker.log.disk.Disk}.
 */
@NullMarked
package dev.ritsem.broker.log.disk;

import org.jspecify.annotations.NullMarked;
