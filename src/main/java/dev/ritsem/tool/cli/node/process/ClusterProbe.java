package dev.ritsem.tool.cli.node.process;

import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.ClusterDescription;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClientSettingsFile;
import dev.ritsem.tool.cli.output.ToolLog;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;

/** Reads the state of a cluster, as an ordinary client. */
final class ClusterProbe implements AutoCloseable {
  private static final String TOPIC = "__ritsem_cluster_check";
  private static final long CALL_LIMIT_MS = 5_000;
  private static final long POLL_MS = 50;

  private final Admin admin;

  private ClusterProbe(Admin admin) {
    this.admin = admin;
  }

  /**
   * A client of these brokers.
   *
   * @param clientSettings of the client; null if the cluster needs no authentication
   */
  static ClusterProbe open(String bootstrapServers, @Nullable Path clientSettings) {
    ToolLog.reduce();
    Map<String, String> properties = ClientSettingsFile.read(clientSettings);
    properties.put("bootstrap.servers", bootstrapServers);
    properties.put("default.api.timeout.ms", Long.toString(CALL_LIMIT_MS));
    properties.put("request.timeout.ms", "2000");
    return new ClusterProbe(AdminConnection.openShortLived(properties).admin());
  }

  ClusterDescription description() throws InterruptedException {
    return get(admin.describeCluster());
  }

  /**
   * Waits until this many brokers are there and one of them decides.
   *
   * @param complete whether all processes live, without which there is no use in waiting
   * @return false if they do not
   */
  boolean awaitBrokers(int count, long deadline, BooleanSupplier complete)
      throws InterruptedException {
    return await(
        "all nodes to join the cluster",
        deadline,
        complete,
        () -> {
          ClusterDescription cluster = description();
          return cluster.brokers().size() >= count && cluster.controllerId() >= 0;
        });
  }

  /**
   * Waits until a topic that is created for it has all its replicas in sync; removes it again.
   *
   * @param complete whether all processes live, without which there is no use in waiting
   * @return false if they do not
   */
  boolean awaitReplication(int factor, long deadline, BooleanSupplier complete)
      throws InterruptedException {
    removeTopic();
    boolean created =
        await(
            "a test topic to be created",
            deadline,
            complete,
            () -> {
              try {
                get(admin.createTopic(new NewTopic(TOPIC, 1, (short) factor)));
                return true;
              } catch (TopicExistsException e) {
                // Created by an earlier request, whose response came too late.
                return true;
              }
            });
    boolean replicated =
        created
            && await(
                "the test topic's replicas to be in sync",
                deadline,
                complete,
                () ->
                    get(admin.describeTopic(TOPIC)).partitions().stream()
                        .allMatch(
                            partition -> partition.isr().size() == factor && leads(partition)));
    if (replicated) {
      removeTopic();
    }
    return replicated;
  }

  @Override
  public void close() {
    admin.close();
  }

  private static boolean leads(TopicPartitionInfo partition) {
    return Optional.ofNullable(partition.leader()).filter(node -> !node.isEmpty()).isPresent();
  }

  private void removeTopic() throws InterruptedException {
    boolean there =
        get(admin.listTopics()).stream().anyMatch(listing -> listing.name().equals(TOPIC));
    if (there) {
      get(admin.deleteTopic(TOPIC));
    }
  }

  /** A condition that is read from the cluster. */
  private interface Condition {
    boolean holds() throws InterruptedException;
  }

  // Requests fail while a cluster starts: repeat them until the time is over.
  private static boolean await(
      String what, long deadline, BooleanSupplier complete, Condition condition)
      throws InterruptedException {
    while (complete.getAsBoolean()) {
      RuntimeException last = null;
      try {
        if (condition.holds()) {
          return true;
        }
      } catch (RetriableException | ToolException e) {
        last = e;
      }
      if (System.nanoTime() > deadline) {
        throw new ToolException(
            ExitCode.UNREACHABLE,
            "timed out waiting for %s%s"
                .formatted(what, last == null ? "" : " (" + last.getMessage() + ")"));
      }
      pause();
    }
    return false;
  }

  private static void pause() throws InterruptedException {
    try {
      new CompletableFuture<Void>().get(POLL_MS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      return;
    }
  }

  private static <T> T get(CompletionStage<T> answer) throws InterruptedException {
    try {
      return answer.toCompletableFuture().get(2 * CALL_LIMIT_MS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw ToolException.of(e);
    } catch (TimeoutException e) {
      throw new ToolException(ExitCode.UNREACHABLE, "no broker responded", e);
    }
  }
}
