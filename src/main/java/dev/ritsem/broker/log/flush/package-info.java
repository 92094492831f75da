/**
 * Makes the records and leader epochs of a log durable while its writer continues. Start reading at
 * {@link dev.ritsem.broker.log.flush.LogFlusher}.
 */
@NullMarked
package dev.ritsem.broker.log.flush;

import org.jspecify.annotations.NullMarked;
