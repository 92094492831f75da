package dev.ritsem.broker.metadata.link;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.quota.ClientQuota;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.wire.calls.BackupMessages.RestoredTopics;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.LinkState;
import dev.ritsem.wire.calls.Original;
import java.util.List;

/**
 * A request to the controller about links. Unless it says otherwise, the response is the number of
 * changes.
 */
public sealed interface LinkRequest<R> extends ControllerRequest<R> {
  /** Creates a link; nothing happens if an equal one exists. */
  record CreateLink(LinkDefinition definition) implements LinkRequest<Integer> {}

  /**
   * Pauses, resumes or promotes a link. A promotion is final. It responds with the number of topics
   * that it has promoted, and must be repeated until that is 0.
   */
  record ChangeLinkState(String name, LinkState state) implements LinkRequest<Integer> {}

  /** Creates the mirrors of a restore, unless it has them. All are created, or none. */
  record BeginRestore(RestoredTopics restore) implements LinkRequest<List<TopicId>> {}

  /** Promotes some of those that remain, and responds with their number. */
  record FinishRestore(List<TopicId> topics) implements LinkRequest<Integer> {}

  /** Deletes a link that has no mirrors. */
  record DeleteLink(String name) implements LinkRequest<Integer> {}

  /** Creates or changes the mirrors of topics. The response has those that were refused. */
  record FollowSource(String link, List<SourceTopic> topics)
      implements LinkRequest<List<RefusedTopic>> {}

  /**
   * An entry of {@link FollowSource}.
   *
   * @param originals itself, and then those that it is a copy of
   * @param isMirror whether a link of the source still copies it
   */
  record SourceTopic(
      String name,
      List<Original> originals,
      boolean isMirror,
      int replicationFactor,
      MirrorTopics.Shape shape) {
    public TopicId id() {
      return originals.getFirst().topicId();
    }
  }

  /** An entry of the response to {@link FollowSource}. */
  record RefusedTopic(String name, String reason) {}

  /** See {@link Mirror#caughtUpAtMs}. */
  record NoteCaughtUp(List<LinkEvent.MirrorCaughtUp> mirrors) implements LinkRequest<Integer> {}

  /** From the leader of these partitions. */
  record StopMirror(TopicId mirror, List<MirrorStop> stops) implements LinkRequest<Integer> {}

  /**
   * Changes ACLs and client quotas as a link's source has. Those that the link has not created stay
   * as they are.
   *
   * @param quotas all values of each entity; none if the source has removed them
   */
  record CopyAccess(
      String link, List<AclRecord> revoked, List<AclRecord> granted, List<ClientQuota> quotas)
      implements LinkRequest<Integer> {
    public boolean addsAny() {
      return !granted.isEmpty() || quotas.stream().anyMatch(one -> !one.values().isEmpty());
    }
  }

  /** The same for the credentials of users. */
  record CopyCredentials(String link, List<CredentialName> removed, List<ScramRecord> set)
      implements LinkRequest<Integer> {}
}
