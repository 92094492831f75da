package dev.ritsem.tool.cli.connection;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.client.Admin;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.browse.RecordResender;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.transport.ConnectedBrokers;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.ToolLog;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.routing.ClusterClient;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.NetworkException;

/** A command's connections to the brokers of a cluster. */
public final class ToolCluster implements AutoCloseable {
  private final Duration timeout;
  private final AnnouncedWait wait;
  private final ToolBrokers connections;
  private final ConnectedBrokers brokers;

  /** One for the whole command, because it compares lag with its earlier readings. */
  private final ClusterMonitor monitor;

  private ToolCluster(ConnectionOptions options) {
    this.timeout = options.timeout();
    this.wait =
        new AnnouncedWait(
            options.err(), "a response from " + options.servers().list(), options.timeout());
    this.connections = new ToolBrokers(options);
    this.brokers = connections.brokers();
    this.monitor = connections.admin().newMonitor();
  }

  /**
   * Connects to a cluster.
   *
   * @throws ToolException if no bootstrap server answers
   */
  public static ToolCluster open(ConnectionOptions options) {
    ToolLog.reduce();
    BootstrapCheck.run(options);
    ToolCluster cluster = new ToolCluster(options);
    try {
      cluster.await(cluster.brokers.findResponding());
      return cluster;
    } catch (NetworkException
        | DisconnectException
        | org.apache.kafka.common.errors.TimeoutException e) {
      cluster.close();
      throw new ToolException(
          ExitCode.UNREACHABLE, "%s. %s".formatted(e.getMessage(), BootstrapCheck.MAJORITY), e);
    }
  }

  /** Reads the cluster through a broker that responds. */
  public ClusterMonitor monitor() {
    return monitor;
  }

  /** Searches the records of topics. */
  public RecordBrowser records() {
    return new RecordBrowser(brokers, ConnectedBrokers.ANY, Runnable::run, SystemClock.INSTANCE);
  }

  /** Sends records again. */
  public RecordResender resender() {
    return new RecordResender(
        new ClusterClient(brokers, ConnectedBrokers.ANY), SystemClock.INSTANCE);
  }

  /** Administers the cluster over the same connections. */
  public Admin admin() {
    return connections.admin();
  }

  /** The cluster's schemas. */
  public RemoteRegistry registry() {
    return connections.registry();
  }

  public ClusterState state() {
    try {
      return await(monitor.state());
    } catch (NetworkException | DisconnectException e) {
      // That broker has gone, perhaps for a restart. The others know the state, too.
      await(brokers.findResponding());
      return await(monitor.state());
    }
  }

  /**
   * Waits for a response.
   *
   * @throws RuntimeException what the stage failed with
   */
  public <T> T await(CompletionStage<T> response) {
    return await(response, this::notResponded);
  }

  /**
   * The same for a request that the command can repeat. One that a controller took with it when it
   * ended is never answered, although the cluster works.
   *
   * @throws org.apache.kafka.common.errors.TimeoutException if there is no response in time
   */
  public <T> T awaitAttempt(CompletionStage<T> response) {
    return await(response, cause -> retriable("the request received no response", cause));
  }

  private <T> T await(CompletionStage<T> response, Function<Exception, RuntimeException> late) {
    try {
      return wait.get(response.toCompletableFuture().copy());
    } catch (ExecutionException e) {
      Throwable cause = CompletionCause.of(e);
      if (cause instanceof RuntimeException failure) {
        throw failure;
      }
      // The limit of a single node is shorter than that of the command.
      throw cause instanceof TimeoutException
          ? retriable("a node does not respond", e)
          : late.apply(e);
    } catch (TimeoutException e) {
      throw late.apply(e);
    } catch (InterruptedException e) {
      throw ToolException.interrupted(e);
    }
  }

  private static RuntimeException retriable(String reason, Exception cause) {
    return new org.apache.kafka.common.errors.TimeoutException(reason, cause);
  }

  /** The end of a command whose requests the cluster has not answered in time. */
  public ToolException notResponded(Exception cause) {
    return new ToolException(
        ExitCode.UNREACHABLE,
        "the cluster has not responded within %d s (--timeout). %s"
            .formatted(timeout.toSeconds(), BootstrapCheck.MAJORITY),
        cause);
  }

  @Override
  public void close() {
    connections.close();
  }
}
