package dev.ritsem.client.internal.admin;

import akka.Done;
import dev.ritsem.calls.BalanceReport;
import dev.ritsem.calls.BalancerCommand;
import dev.ritsem.insight.Balancing;
import dev.ritsem.insight.ClusterReader;
import dev.ritsem.insight.Health;
import dev.ritsem.insight.HealthReader;
import dev.ritsem.insight.LogDirectoryReader.LogDirectories;
import dev.ritsem.insight.ReplicaMover;
import dev.ritsem.insight.ReplicaMover.Elected;
import dev.ritsem.insight.ReplicaMover.Move;
import dev.ritsem.insight.ReplicaMover.Ongoing;
import dev.ritsem.routing.Retries;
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
  private final HealthReader health;

  public ClusterReplicas(AdminConnection connection) {
    this.retries = connection.retries();
    this.reader =
        new ClusterReader(
            connection.cluster().brokers(), connection.cluster().any(), Runnable::run);
    this.mover = new ReplicaMover(reader);
    this.balancing = new Balancing(reader);
    this.health = new HealthReader(reader, retries.clock());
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

  public CompletionStage<Elected> elect(ElectionType type, Collection<TopicPartition> partitions) {
    return retries.run("Electing leaders", () -> mover.elect(type, partitions));
  }

  public CompletionStage<LogDirectories> logDirectories() {
    return retries.run(
        "Describing log directories", () -> reader.state().thenCompose(reader::logDirectories));
  }

  public CompletionStage<Health> health() {
    return retries.run("Reading the health", () -> reader.state().thenCompose(health::read));
  }

  public CompletionStage<BalanceReport> balance(@Nullable BalancerCommand command) {
    return retries.run(
        "Planning a balance",
        () -> reader.state().thenCompose(state -> balancing.report(state, command)));
  }

  public CompletionStage<Done> control(BalancerCommand command) {
    return retries.run(
        "Controlling the balancer",
        () -> balancing.control(command).thenApply(done -> Done.getInstance()));
  }
}
