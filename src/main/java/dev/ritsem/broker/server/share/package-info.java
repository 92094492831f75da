/**
 * The delivery of records to share groups, at the leaders of the partitions (KIP-932). A {@link
 * dev.ritsem.broker.server.share.SharePartitionCore} decides which member gets which records; its
 * state is stored by the share coordinator.
 *
 * <p>Start reading at {@code SharePartitionCore}.
 */
@NullMarked
package dev.ritsem.broker.server.share;

import org.jspecify.annotations.NullMarked;
