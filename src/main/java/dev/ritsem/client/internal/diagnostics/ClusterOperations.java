package dev.ritsem.client.internal.diagnostics;

import akka.Done;
import dev.ritsem.client.admin.ElectionResult;
import dev.ritsem.client.admin.Health;
import dev.ritsem.client.admin.LogDirsDescription;
import dev.ritsem.client.admin.OngoingReassignment;
import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.wire.calls.AccessDecision;
import dev.ritsem.wire.calls.BalancerCommand;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.Retries;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The operations on replicas, nodes and the balancer. {@code Admin} offers applications a part of
 * them; the commands and the console use the rest.
 */
public final class ClusterOperations {
  private final Retries retries;
  private final ClusterReader reader;
  private final ReplicaMover mover;
  private final Balancing balancing;
  private final ClusterMonitor monitor;

  public ClusterOperations(AdminConnection connection) {
    this.retries = connection.retries();
    this.reader =
        new ClusterReader(
            connection.cluster().brokers(), connection.cluster().any(), Runnable::run);
    this.mover = new ReplicaMover(reader);
    this.balancing = new Balancing(reader);
    this.monitor = newMonitor();
  }

  /** A monitor for lag, restart checks and other diagnostics, on the same connections. */
  public ClusterMonitor newMonitor() {
    return new ClusterMonitor(reader, retries.clock());
  }

  /** Prepares to move leaderships or replicas off a node. The steps are not retried. */
  public NodeDrain drain(int node) {
    return new NodeDrain(reader, node);
  }

  /** Prepares to decommission a node. The steps are not retried. */
  public Decommission decommission(int node) {
    return new Decommission(reader, node);
  }

  /**
   * Prepares to verify the records of all replicas.
   *
   * @param topic null for all
   */
  public ClusterVerification verification(ClusterState state, @Nullable String topic) {
    return new ClusterVerification(reader, state, topic);
  }

  /** Adds a voter to the metadata quorum (KIP-853). Not retried. */
  public CompletionStage<Done> addVoter(int node) {
    Quorum quorum = new Quorum(reader);
    return quorum
        .members()
        .thenCompose(members -> quorum.add(node, members))
        .thenApply(done -> Done.getInstance());
  }

  public CompletionStage<Done> removeVoter(Quorum.Member voter) {
    return new Quorum(reader).remove(voter).thenApply(done -> Done.getInstance());
  }

  public CompletionStage<Done> throttle(Collection<String> topics, long bytesPerSecond) {
    return retries.run(
        "Throttling replication",
        () ->
            new CopyThrottle(reader)
                .set(topics, bytesPerSecond)
                .thenApply(done -> Done.getInstance()));
  }

  public CompletionStage<Map<TopicPartition, String>> moveToDirectory(
      int broker, String path, Collection<TopicPartition> partitions) {
    // The state supplies the broker's address, which a new client does not know yet.
    return retries.run(
        "Moving replicas to " + path,
        () -> monitor.state().thenCompose(state -> mover.toDirectory(broker, path, partitions)));
  }

  public CompletionStage<List<OngoingReassignment>> moves() {
    return retries.run("Listing reassignments", mover::ongoing);
  }

  public CompletionStage<Map<TopicPartition, String>> move(List<Reassignment> moves) {
    return retries.run("Reassigning partitions", () -> mover.assign(moves));
  }

  public CompletionStage<Map<TopicPartition, String>> cancel(Collection<TopicPartition> moving) {
    return retries.run("Cancelling reassignments", () -> mover.cancel(moving));
  }

  public CompletionStage<ElectionResult> elect(
      ElectionType type, @Nullable Collection<TopicPartition> partitions) {
    return retries.run("Electing leaders", () -> mover.elect(type, partitions));
  }

  public CompletionStage<LogDirsDescription> logDirectories() {
    return retries
        .run(
            "Describing log directories",
            () -> monitor.state().thenCompose(monitor::logDirectories))
        .thenApply(ClusterOperations::describe);
  }

  private static LogDirsDescription describe(LogDirectories directories) {
    return new LogDirsDescription(
        directories.known().stream()
            .map(one ->
                new LogDirsDescription.LogDir(
                    one.broker(), one.path(), one.failed(), one.usableBytes(), one.partitions()))
            .toList(),
        directories.missing());
  }

  public CompletionStage<Health> health() {
    return retries.run(
        "Checking cluster health", () -> monitor.state().thenCompose(monitor::health));
  }

  /** Which ACL or setting decides whether a user may perform an operation. */
  public CompletionStage<AccessDecision> explainAccess(RitsemCalls.AccessRequest request) {
    return retries.run(
        "Explaining access", () -> reader.callAny(RitsemCalls.EXPLAIN_ACCESS, request));
  }

  public CompletionStage<Done> controlBalancer(BalancerCommand command) {
    return retries.run(
        "Controlling the balancer",
        () -> balancing.control(command).thenApply(done -> Done.getInstance()));
  }
}
