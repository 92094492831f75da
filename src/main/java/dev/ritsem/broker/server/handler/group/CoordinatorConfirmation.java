package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.CatchUp;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.role.LeaderClaim;
import dev.ritsem.broker.security.access.RequestAccess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Confirms with the in-sync followers that a group coordinator has no successor. A deposed one can
 * still hold its lease, and would return offsets that the successor has replaced. Thread-safe.
 *
 * <p>The witnesses are the ISR in this broker's image. So a successor from outside of it goes
 * unnoticed, and offsets remain readable below {@code min.insync.replicas}, as in Apache Kafka.
 */
public final class CoordinatorConfirmation {
  private final BrokerId self;
  private final ImagePublisher images;
  private final Controller controller;
  private final Function<LeaderClaim, CompletionStage<Void>> witnesses;

  /**
   * @param witnesses see {@link
   *     dev.ritsem.broker.server.handler.LeaderConfirmation#ruleOutSuccessor}
   */
  public CoordinatorConfirmation(
      BrokerId self,
      ImagePublisher images,
      Controller controller,
      Function<LeaderClaim, CompletionStage<Void>> witnesses) {
    this.controller = controller;
    this.self = self;
    this.images = images;
    this.witnesses = witnesses;
  }

  /** Completes with a retriable error, or with NONE if the coordinator may be asked. */
  CompletionStage<ErrorCode> confirm(int partition) {
    TopicImage topic = TopicsImage.of(images.current()).find(SystemTopics.CONSUMER_OFFSETS);
    PartitionRegistration registration = topic == null ? null : topic.partition(partition);
    if (topic == null || registration == null) {
      return CompletableFuture.completedStage(ErrorCode.NONE);
    }
    if (!registration.isLedBy(self)) {
      return CompletableFuture.completedStage(ErrorCode.NOT_COORDINATOR);
    }
    List<BrokerId> followers = registration.isr().stream().filter(id -> !id.equals(self)).toList();
    LeaderClaim claim =
        new LeaderClaim(
            new TopicIdPartition(topic.id(), topic.name(), partition),
            registration.leaderEpoch(),
            followers);
    return witnesses
        .apply(claim)
        .handle((confirmed, failure) ->
            failure == null ? ErrorCode.NONE : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  }

  /** Brings this broker's image up to date. Completes with a retriable error, or with NONE. */
  CompletionStage<ErrorCode> catchUp(RequestAccess client) {
    return client
        .asClientOf(controller)
        .ask(new CatchUp())
        .handle((version, failure) ->
            failure == null ? ErrorCode.NONE : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  }
}
