/**
 * The committed offsets of a group. {@link dev.ritsem.broker.coordinator.group.offset.GroupOffsets}
 * is the core; {@link dev.ritsem.broker.coordinator.group.offset.CommitOffsets}, {@code
 * FetchOffsets}, {@code DeleteOffsets} and {@code DeleteGroup} are its requests. It does not depend
 * on the group's protocol: a {@code CommitValidator} checks committers and subscriptions. Offsets
 * of a transaction take effect when it commits.
 *
 * <p>No Akka, clock or threads. Start reading at {@link
 * dev.ritsem.broker.coordinator.group.offset.GroupOffsets}.
 */
@NullMarked
package dev.ritsem.broker.coordinator.group.offset;

import org.jspecify.annotations.NullMarked;
