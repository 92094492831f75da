/**
 * The entries and files of a partition's key index. Nothing here is thread-safe.
 *
 * <p>Start reading at {@link dev.ritsem.broker.log.key.KeyRuns}.
 */
@NullMarked
package dev.ritsem.broker.log.key;

import org.jspecify.annotations.NullMarked;
