package dev.ritsem.client.internal.sink;

import akka.stream.stage.AsyncCallback;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.commit.OffsetCommitter;
import dev.ritsem.client.internal.group.AssignedPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.jspecify.annotations.Nullable;

/**
 * The group members on whose behalf a transaction commits offsets, as the sources of its records
 * return them.
 *
 * @param failure of a source that could not answer
 */
record SourceMembers(List<Member> members, @Nullable Throwable failure) {
  /**
   * The member that a source is in its group.
   *
   * @param identity empty if a partition was revoked
   */
  record Member(OffsetCommitter source, Optional<GroupMemberIdentity> identity) {}

  /**
   * Asks sources for their members.
   *
   * @param outdated the epoch or generation that the group has rejected as too old, or -1
   */
  static void ask(
      Map<OffsetCommitter, Set<AssignedPartition>> sources,
      int outdated,
      AsyncCallback<SourceMembers> answered) {
    List<CompletableFuture<Member>> all = new ArrayList<>();
    sources.forEach((source, partitions) ->
        all.add(
            source
                .memberOf(partitions, outdated)
                .thenApply(member -> new Member(source, member))
                .toCompletableFuture()));
    Callbacks.onComplete(
        CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)),
        (done, failure) ->
            answered.invoke(
                failure == null
                    ? new SourceMembers(all.stream().map(CompletableFuture::join).toList(), null)
                    : new SourceMembers(List.of(), CompletionCause.of(failure))));
  }

  /** Why the offsets cannot be committed; null if every source still has its partitions. */
  @Nullable Throwable obstacle() {
    if (failure != null) {
      return failure;
    }
    return members.stream().allMatch(member -> member.identity().isPresent())
        ? null
        : new CommitFailedException(
            "Partitions whose records are in the transaction were revoked before it could be"
                + " committed.");
  }
}
