/**
 * The way of offsets from a committer, in any stream, back to the source that delivered the
 * records.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.commit.OffsetCommitter}.
 */
@NullMarked
package dev.ritsem.client.internal.commit;

import org.jspecify.annotations.NullMarked;
