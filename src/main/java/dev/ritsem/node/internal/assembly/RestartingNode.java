package dev.ritsem.node.internal.assembly;

import akka.Done;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.wire.transport.BrokerAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node that restarts in the same process when the cluster has downed it, or an actor's failure
 * has escalated: its actor system ends then, and a new incarnation starts. Pauses between failed
 * restarts double up to a bound.
 *
 * <p>The first start is not repeated when it fails, because its settings may be wrong.
 */
public final class RestartingNode implements LocalBroker, NodeRunEnd {
  private static final Logger logger = LoggerFactory.getLogger("Node");

  private final Function<Map<String, Integer>, NodeStart> starts;
  private final Pauses pauses;
  private final CompletableFuture<ServingNode> first = new CompletableFuture<>();
  private final CompletableFuture<Done> stopRequested = new CompletableFuture<>();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();

  /** The current start, or null; guarded by this. */
  private @Nullable NodeStart starting;

  private volatile @Nullable NodeRun current;

  /** How a node ends that served only after its end was requested. */
  private volatile Consumer<NodeRunEnd> ending = NodeRunEnd::run;

  /** One attempt to start the node. */
  public interface NodeStart {
    /**
     * Blocks until the node serves.
     *
     * @throws NodeEndedException if it was aborted or downed meanwhile
     * @throws RuntimeException if it cannot start; nothing of it is left then
     */
    NodeRun run();

    /** Makes {@link #run} end soon; before or while it runs. */
    void abort();
  }

  /**
   * The pauses before a restart.
   *
   * @param shortest after a node that had served
   * @param longest after many failed restarts in a row; each doubles the pause
   */
  public record Pauses(Duration shortest, Duration longest) {
    public static final Pauses DEFAULT = new Pauses(Duration.ofMillis(200), Duration.ofSeconds(5));

    Duration after(int failures) {
      long ms = shortest.toMillis() << Math.min(failures, 20);
      return ms < longest.toMillis() ? Duration.ofMillis(ms) : longest;
    }
  }

  /**
   * @param starts makes an attempt, given the ports of the listeners so far
   */
  public RestartingNode(Function<Map<String, Integer>, NodeStart> starts, Pauses pauses) {
    this.starts = starts;
    this.pauses = pauses;
  }

  /**
   * Starts the node on a separate thread.
   *
   * @return completes when the node serves for the first time
   */
  public CompletionStage<ServingNode> start(String threadName) {
    new Thread(this::runUntilStopped, threadName).start();
    // What the caller does next may wait for this node, and so must not run on that thread.
    return first.thenApplyAsync(
        node -> node, next -> new Thread(next, threadName + "-started").start());
  }

  /** Stops the node; it does not restart. May be called several times. */
  @Override
  public CompletionStage<Done> run() {
    return end(NodeRunEnd::run);
  }

  @Override
  public CompletionStage<Done> kill() {
    return end(NodeRunEnd::kill);
  }

  private CompletionStage<Done> end(Consumer<NodeRunEnd> way) {
    NodeRun run;
    synchronized (this) {
      ending = way;
      stopRequested.complete(Done.getInstance());
      run = current;
      if (starting != null) {
        starting.abort();
      }
    }
    if (run != null) {
      way.accept(run.end());
    }
    return ended.copy();
  }

  /** Completes when the node has stopped and does not restart. */
  @Override
  public CompletionStage<Done> finished() {
    return ended.copy();
  }

  private void runUntilStopped() {
    Map<String, Integer> ports = Map.of();
    int failures = 0;
    while (!stopRequested.isDone()) {
      NodeRun run = startOnce(ports);
      if (first.isCompletedExceptionally()) {
        break;
      }
      if (run == null) {
        failures++;
      } else {
        failures = 0;
        ports = run.ports();
        await(run);
        if (!run.isRestartable().getAsBoolean()) {
          break;
        }
      }
      pause(pauses.after(failures));
    }
    first.completeExceptionally(new NodeEndedException());
    ended.complete(Done.getInstance());
  }

  // Any failure of a restart leads to another attempt.
  private @Nullable NodeRun startOnce(Map<String, Integer> ports) {
    try {
      NodeStart start = starts.apply(ports);
      synchronized (this) {
        if (stopRequested.isDone()) {
          return null;
        }
        starting = start;
      }
      NodeRun run = start.run();
      synchronized (this) {
        current = run;
      }
      if (!first.complete(ServingNode.of(run))) {
        logger.info("Node restarted as a new incarnation");
      }
      return run;
    } catch (NodeEndedException e) {
      logger.warn("{}; restarting it", e.getMessage());
      return null;
    } catch (RuntimeException | Error failure) {
      if (!first.completeExceptionally(failure)) {
        logger.error("Failed to restart the node; retrying", failure);
      }
      return null;
    } finally {
      synchronized (this) {
        starting = null;
      }
    }
  }

  private void await(NodeRun run) {
    if (stopRequested.isDone()) {
      ending.accept(run.end());
    }
    try {
      run.end().finished().toCompletableFuture().join();
    } catch (CompletionException e) {
      logger.error("Failed to stop the node", e);
    }
    current = null;
    if (!stopRequested.isDone() && run.isRestartable().getAsBoolean()) {
      logger.warn("This node has failed or was removed from the cluster; restarting it");
    }
  }

  private void pause(Duration pause) {
    try {
      stopRequested.get(pause.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      logger.debug("Restarting in {} ms", pause.toMillis());
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException("unexpected interrupt", e);
    }
  }

  @Override
  public BrokerAddress address() {
    return first.join().address();
  }

  // No response while the node restarts, as with a closed socket: the client's timeout applies.
  @Override
  public void dispatch(
      ApiKeys api, short version, String clientId, ApiMessage request, Consumer<ApiMessage> reply) {
    NodeRun run = current;
    if (run == null) {
      logger.debug("{} request dropped: the node is restarting", api.name);
    } else {
      run.localBroker().dispatch(api, version, clientId, request, reply);
    }
  }
}
