package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.healing.SelfHealing;
import dev.ritsem.broker.replication.hosting.DirectoryProbes.Fault;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of this broker that have failed: until they are opened again they get no role, and
 * other brokers lead. Finds out whether a fault is one of a replica or of its log directory. Used
 * on the supervisor's thread only.
 */
final class OfflineReplicas {
  private static final Logger logger = LoggerFactory.getLogger(OfflineReplicas.class);

  private final ActorContext<ReplicaSupervisor.Command> supervisor;
  private final BrokerId self;
  private final Executor blockingIo;
  private final ActorRef<OfflineReplicaReporter.Command> reporter;
  private final DirectoryProbes probes = new DirectoryProbes(this::probe);
  private final Set<TopicIdPartition> offline = new HashSet<>();

  /** Replicas that are being opened again. For other brokers they are still offline. */
  private final Set<TopicIdPartition> returning = new HashSet<>();

  /** Whether the reporter needs each image, because a replica has been offline. */
  private boolean hasReported;

  /** The last logged failure of each offline replica; a retry that fails alike is not logged. */
  private final Map<TopicIdPartition, String> explained = new HashMap<>();

  private ClusterImage image = ClusterImage.EMPTY;

  OfflineReplicas(
      ActorContext<ReplicaSupervisor.Command> supervisor,
      BrokerId self,
      Executor blockingIo,
      ActorRef<OfflineReplicaReporter.Command> reporter) {
    this.supervisor = supervisor;
    this.self = self;
    this.blockingIo = blockingIo;
    this.reporter = reporter;
  }

  boolean contains(TopicIdPartition id) {
    return offline.contains(id);
  }

  /**
   * Whether a failed replica still leads in this broker's image. Its report may already have made
   * another replica the leader, so it must not resume.
   */
  boolean awaitsSuccessor(TopicIdPartition id) {
    PartitionRegistration partition = SelfHealing.Parts.registration(image, id, self);
    return offline.contains(id)
        && partition != null
        && partition.isLedBy(self)
        && partition.replicas().size() > 1;
  }

  /** Reports replicas as offline, for any reason. */
  void add(Collection<TopicIdPartition> failed) {
    offline.addAll(failed);
    returning.removeAll(failed);
    report();
  }

  private void report() {
    Set<TopicIdPartition> unusable = new HashSet<>(offline);
    unusable.addAll(returning);
    reporter.tell(new OfflineReplicaReporter.Offline(unusable, image));
    hasReported = true;
  }

  /** A failed replica is being opened again, and can get a role. */
  void reopened(TopicIdPartition id) {
    offline.remove(id);
    returning.add(id);
  }

  /** A replica has its role. */
  void settled(TopicIdPartition id) {
    if (returning.remove(id)) {
      explained.remove(id);
      report();
    }
  }

  /** Removes a deleted replica. */
  void remove(TopicIdPartition id) {
    explained.remove(id);
    offline.remove(id);
    returning.remove(id);
  }

  void follow(ClusterImage newest) {
    image = newest;
    if (hasReported) {
      report();
    }
  }

  /** Logs the failure of a replica after the probe of its directory. */
  void explain(ReplicaHandle replica, String what, @Nullable Throwable fault) {
    Throwable cause = CompletionCause.ofNullable(fault);
    Fault failure = new Fault(replica, what, cause);
    if (cause != null && FileFaults.isPassing(cause)) {
      logger.warn(
          "{}: {}. This replica and others with the same error are offline until a retry succeeds",
          failure.subject(),
          FileFaults.find(cause).orElseGet(cause::toString));
    } else if ((cause instanceof LogIoException || cause instanceof BrokenLogException)
        && replica.home() instanceof ReplicaDirectory directory) {
      probes.add(directory, failure);
    } else {
      say(failure);
    }
  }

  /** An operation on the files of a directory itself has failed. */
  void suspect(ReplicaDirectory directory, String what, Throwable fault) {
    if (!FileFaults.isPassing(fault)) {
      probes.add(directory, new Fault(null, what, fault));
    }
  }

  private void probe(ReplicaDirectory directory, List<Fault> faults) {
    supervisor.pipeToSelf(
        CompletableFuture.runAsync(directory::probe, blockingIo),
        (nothing, broken) ->
            new ReplicaSupervisor.DirectoryProbed(
                directory,
                faults,
                FileFaults.isPassing(broken) ? null : CompletionCause.ofNullable(broken)));
  }

  /** Processes the result of a probe, after the supervisor has processed a failed directory. */
  void probed(ReplicaSupervisor.DirectoryProbed probed) {
    if (probed.broken() == null) {
      probed.faults().stream().filter(fault -> fault.replica() != null).forEach(this::say);
    } else {
      logger.error(
          "Log directory {} has failed ({}); its partitions are offline until the node restarts",
          probed.directory().path(),
          probed.faults().get(0).subject(),
          probed.broken());
    }
    probes.ended(probed.directory());
  }

  private void say(Fault fault) {
    String reason = fault.what() + fault.cause();
    if (!reason.equals(explained.put(Objects.requireNonNull(fault.replica()).id(), reason))) {
      logger.error(
          "{}; the replica is offline until a retry succeeds", fault.subject(), fault.cause());
    }
  }
}
