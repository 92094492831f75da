package dev.ritsem.client.internal.admin;

import akka.Done;
import dev.ritsem.client.internal.diagnostics.Balancing;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterVerification;
import dev.ritsem.client.internal.diagnostics.CopyThrottle;
import dev.ritsem.client.internal.diagnostics.Decommission;
import dev.ritsem.client.internal.diagnostics.Health;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.NodeDrain;
import dev.ritsem.client.internal.diagnostics.Quorum;
import dev.ritsem.client.internal.diagnostics.ReplicaMover;
import dev.ritsem.client.internal.diagnostics.ReplicaMover.Elected;
import dev.ritsem.client.internal.diagnostics.ReplicaMover.Move;
import dev.ritsem.client.internal.diagnostics.ReplicaMover.Ongoing;
import dev.ritsem.wire.calls.BalanceReport;
import dev.ritsem.wire.calls.BalancerCommand;
import dev.ritsem.wire.routing.Retries;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The admin operations on replicas, health and balance: those of {@code insight}, with retries. */
public final class ClusterReplicas {
  private final Retries retries;
  private final ClusterReader reader;
  private final ReplicaMover mover;
  private final Balancing balancing;
  private final ClusterMonitor monitor;

  public ClusterReplicas(AdminConnection connection) {
    this.retries = connection.retries();
    this.reader =
        new ClusterReader(
            connection.cluster().brokers(), connection.cluster().any(), Runnable::run);
    this.mover = new ReplicaMover(reader);
    this.balancing = new Balancing(reader);
    this.monitor = newMonitor();
  }

  public ClusterMonitor newMonitor() {
    return new ClusterMonitor(reader, retries.clock());
  }

  public NodeDrain drain(int node) {
    return new NodeDrain(reader, node);
  }

  public Decommission departure(int node) {
    return new Decommission(reader, node);
  }

  public ClusterVerification verification(ClusterState state, @Nullable String topic) {
    return new ClusterVerification(reader, state, topic);
  }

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

  public CompletionStage<List<Ongoing>> moves() {
    return retries.run("Listing reassignments", mover::ongoing);
  }

  public CompletionStage<Map<TopicPartition, String>> move(List<Move> moves) {
    return retries.run("Reassigning partitions", () -> mover.assign(moves));
  }

  public CompletionStage<Map<TopicPartition, String>> cancel(Collection<TopicPartition> moving) {
    return retries.run("Cancelling reassignments", () -> mover.cancel(moving));
  }

  public CompletionStage<Elected> elect(
      ElectionType type, @Nullable Collection<TopicPartition> partitions) {
    return retries.run("Electing leaders", () -> mover.elect(type, partitions));
  }

  public CompletionStage<LogDirectories> logDirectories() {
    return retries.run(
        "Describing log directories", () -> monitor.state().thenCompose(monitor::logDirectories));
  }

  public CompletionStage<Health> health() {
    return retries.run(
        "Checking cluster health", () -> monitor.state().thenCompose(monitor::health));
  }

  public CompletionStage<BalanceReport> balance(@Nullable BalancerCommand command) {
    return retries.run(
        "Planning replica moves",
        () -> monitor.state().thenCompose(state -> monitor.balancerPlan(state, command)));
  }

  public CompletionStage<Done> control(BalancerCommand command) {
    return retries.run(
        "Controlling the balancer",
        () -> balancing.control(command).thenApply(done -> Done.getInstance()));
  }
}
