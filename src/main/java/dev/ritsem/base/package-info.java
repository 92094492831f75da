/**
 * The ids, offsets and error codes that all other folders share. Its subpackages have time,
 * threads, limits and settings.
 *
 * <p>Start reading at {@link dev.ritsem.base.ErrorCode} and {@link
 * dev.ritsem.base.TopicIdPartition}.
 */
@NullMarked
package dev.ritsem.base;

import org.jspecify.annotations.NullMarked;
