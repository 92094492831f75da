package dev.ritsem.node.internal.assembly;

import akka.Done;
import akka.actor.typed.ActorSystem;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.directory.LogDirectoryException;
import dev.ritsem.node.NodeStartException;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.akka.NodeActorSystem;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.node.internal.cluster.KnownVoters;
import dev.ritsem.node.internal.cluster.VoterDiscovery;
import dev.ritsem.node.internal.takeover.KafkaTakeover;
import dev.ritsem.wire.transport.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The start of a node whose settings have only addresses of voters. Its first start asks there who
 * the voters are, in an actor system of its own, and then starts the node.
 */
public final class DiscoveringStart implements RestartingNode.NodeStart {
  private static final Duration LOOPS_LIMIT = Duration.ofSeconds(5);

  private final KnownVoters voters;
  private final Settings settings;
  private final SystemResources machine;
  private final StartObserver observer;
  private final Function<Settings, NodeAssembly> starts;
  private final CompletableFuture<Done> aborted = new CompletableFuture<>();

  /** The start of the node, when the voters are known; guarded by this. */
  private @Nullable NodeAssembly node;

  /**
   * @param starts makes the node's start, given settings with the voters
   */
  public DiscoveringStart(
      Settings settings,
      SystemResources machine,
      StartObserver observer,
      Function<Settings, NodeAssembly> starts) {
    this.voters = new KnownVoters(machine.disk(), settings);
    this.settings = settings;
    this.machine = machine;
    this.observer = observer;
    this.starts = starts;
  }

  @Override
  public synchronized void abort() {
    aborted.complete(Done.getInstance());
    if (node != null) {
      node.abort();
    }
  }

  @Override
  public NodeRun run() {
    try {
      if (!voters.areKnown()) {
        discover();
      }
      return begin(starts.apply(voters.settings())).run();
    } catch (IOException e) {
      throw new NodeStartException("Cannot use the voters file: " + FileFaults.explain(e), e);
    }
  }

  private synchronized NodeAssembly begin(NodeAssembly next) {
    if (aborted.isDone()) {
      throw new NodeEndedException();
    }
    node = next;
    return next;
  }

  private void discover() throws IOException {
    new KafkaTakeover(machine.disk(), settings).checkUsable();
    NodeActorSystem.Parts parts = starts.apply(settings).parts();
    ClusterSettings cluster = voters.whileUnknown(NodeIdentity.nodeId(settings));
    try (LogDirectories locked = lock()) {
      observer.locked(cluster.self(), locked.paths());
      EventLoops loops = EventLoops.of(1);
      try {
        ActorSystem<Void> system =
            NodeActorSystem.start(parts, loops, locked.paths().get(0), cluster);
        try {
          voters.write(ask(system, cluster, parts));
        } finally {
          system.terminate();
          system.getWhenTerminated().toCompletableFuture().join();
        }
      } finally {
        loops.close(LOOPS_LIMIT).toCompletableFuture().join();
      }
    }
  }

  private List<ClusterSettings.VoterAddress> ask(
      ActorSystem<Void> system, ClusterSettings cluster, NodeActorSystem.Parts parts) {
    CompletableFuture<List<ClusterSettings.VoterAddress>> found =
        VoterDiscovery.start(
                system, cluster, voters.toAsk(), parts.sources().ids().nextUuid().toString())
            .toCompletableFuture();
    CompletableFuture.anyOf(found.handle((known, failure) -> known), aborted).join();
    if (found.isCompletedExceptionally()) {
      throw new NodeStartException(found.handle((known, failure) -> failure.getMessage()).join());
    }
    if (!found.isDone()) {
      throw new NodeEndedException();
    }
    return found.join();
  }

  private LogDirectories lock() {
    try {
      return LogDirectories.lock(
          machine.disk(), LogSettings.directories(settings), NodeIdentity.nodeId(settings));
    } catch (LogDirectoryException e) {
      throw new NodeStartException(String.valueOf(e.getMessage()), e);
    }
  }
}
