/**
 * Share groups (KIP-932): members that consume the same partitions together. A {@link
 * dev.ritsem.broker.coordinator.group.share.ShareGroup} has the members and assigns partitions to
 * them; the leaders of the partitions decide which member gets which records.
 *
 * <p>Start reading at {@code ShareGroup}.
 */
@NullMarked
package dev.ritsem.broker.coordinator.group.share;

import org.jspecify.annotations.NullMarked;
