package dev.ritsem.broker.replication.healing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.fetch.DigestRequest;
import dev.ritsem.broker.replication.replica.ReplicaComparer;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.supervision.Supervised;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The way to the actors that compute digests and compare replicas. Thread-safe. */
public final class BrokerComparer implements ReplicaComparer {
  private final SelfHealing.Parts parts;
  private final ActorRef<DigestWorkers.Command> digests;
  private final ActorRef<ReplicaComparisons.Command> comparisons;
  private final ActorRef<BackgroundComparisons.Command> background;

  /**
   * @param onComputed is told of each digest of a replica
   */
  BrokerComparer(
      ActorContext<?> supervisor, SelfHealing.Parts parts, Consumer<TopicIdPartition> onComputed) {
    this.parts = parts;
    this.digests = Supervised.child(supervisor, DigestWorkers.create(parts, onComputed), "digests");
    this.comparisons =
        Supervised.child(supervisor, ReplicaComparisons.create(parts, this), "comparisons");
    this.background =
        Supervised.child(
            supervisor, BackgroundComparisons.create(parts, comparisons), "background-comparisons");
  }

  @Override
  public CompletableFuture<Optional<LogDigest>> digest(
      TopicIdPartition id, int leaderEpoch, DigestRequest request) {
    CompletableFuture<Optional<LogDigest>> reply = new CompletableFuture<>();
    digests.tell(new DigestWorkers.Compute(id, leaderEpoch, request, reply));
    return reply;
  }

  /** An idle leader compares nothing: a rolling restart would open every log of the cluster. */
  @Override
  public boolean mayRejoin(ReplicaHandle leader, BrokerId follower, long brokerEpoch) {
    PartitionRegistration partition = parts.registration(leader.id());
    return (partition == null || partition.admitsToIsr(follower))
        && (leader.idle() != null
            || leader
                .rejoinGate()
                .admits(
                    follower,
                    brokerEpoch,
                    leader.view().leaderEpoch(),
                    parts.clock().nanoTime(),
                    () -> check(leader.id())));
  }

  /** The controller may wait for a comparison of a partition. */
  void check(TopicIdPartition id) {
    comparisons.tell(new ReplicaComparisons.Check(id));
  }

  /** See {@link BackgroundComparisons.Requested}. */
  public void compare(ReplicaComparisons.Request request) {
    background.tell(new BackgroundComparisons.Requested(request));
  }

  /** The scrubber has verified a replica. */
  void scrubbed(TopicIdPartition id) {
    background.tell(new BackgroundComparisons.Scrubbed(id));
  }

  void stop(ActorContext<?> supervisor) {
    Supervised.stop(supervisor, background);
    Supervised.stop(supervisor, comparisons);
    Supervised.stop(supervisor, digests);
  }
}
