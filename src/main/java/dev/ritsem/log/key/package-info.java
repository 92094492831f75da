/**
 * The entries and files of a partition's key index. Nothing here is thread-safe.
 *
 * <p>May use: {@code model}, {@code calls}, {@code record}, {@code log.disk}. Start reading at
 * {@link dev.ritsem.log.key.KeyRuns}.
 */
@NullMarked
package dev.ritsem.log.key;

import org.jspecify.annotations.NullMarked;
