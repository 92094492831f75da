package dev.ritsem.broker.backup.host;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.transaction.CommitGate;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.link.RestoreDecisions;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.calls.BackupMessages.HoldReport;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds this broker's commits for a restore point, and tells the backup what the hold has covered.
 * Thread-safe.
 */
public final class CommitHolds {
  private static final List<String> COORDINATED =
      List.of(SystemTopics.TRANSACTION_STATE, SystemTopics.CONSUMER_OFFSETS);

  private final BrokerId self;
  private final CommitGate gate;
  private final Supplier<ClusterImage> images;
  private final LeadershipLease lease;
  private volatile @Nullable Held last;

  /** A hold that has let all earlier commits complete, with the image from before it began. */
  private record Held(long id, ClusterImage before) {}

  public CommitHolds(
      BrokerId self, CommitGate gate, Supplier<ClusterImage> images, LeadershipLease lease) {
    this.self = self;
    this.gate = gate;
    this.images = images;
    this.lease = lease;
  }

  /** See {@link CommitGate#hold}. */
  public CompletionStage<Void> hold(long id) {
    ClusterImage before = images.get();
    return gate.hold(id).thenRun(() -> last = new Held(id, before));
  }

  /**
   * Ends a hold.
   *
   * @throws WireException if it has not lasted until now, or another broker may have coordinated
   */
  public HoldReport release(long id) {
    Held held = last;
    if (!gate.release(id) || held == null || held.id() != id) {
      throw new WireException(
          ErrorCode.REQUEST_TIMED_OUT,
          "The offsets were not read within %s ms".formatted(CommitGate.HOLD_MS_MAX));
    }
    if (!lease.held()) {
      throw new WireException(
          ErrorCode.NOT_COORDINATOR,
          "Broker %s has lost contact with the controller".formatted(self));
    }
    TopicsImage now = TopicsImage.of(images.get());
    return new HoldReport(
        COORDINATED.stream()
            .flatMap(name -> led(TopicsImage.of(held.before()).find(name), now.find(name)))
            .toList(),
        COORDINATED.stream()
            .flatMap(name -> Stream.ofNullable(now.find(name)))
            .mapToInt(topic -> topic.partitions().size())
            .sum(),
        now.all().stream()
            .filter(topic ->
                !SystemTopics.hasStateOfBrokers(topic.name())
                    && !RestoreDecisions.isBeingRestored(topic))
            .mapToLong(topic -> HoldReport.digestOf(topic.id(), topic.partitions().size()))
            .sum());
  }

  private Stream<TopicPartition> led(@Nullable TopicImage before, @Nullable TopicImage now) {
    if (before == null || now == null || !before.id().equals(now.id())) {
      return Stream.empty();
    }
    return IntStream.range(0, before.partitions().size())
        .filter(number ->
            self.equals(now.leader(number))
                && before.partitions().get(number).leaderEpoch()
                    == now.partitions().get(number).leaderEpoch())
        .mapToObj(number -> new TopicPartition(now.name(), number));
  }
}
