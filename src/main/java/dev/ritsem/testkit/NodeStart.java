package dev.ritsem.testkit;

import com.typesafe.config.Config;
import dev.ritsem.config.Settings;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.StartObserver;
import dev.ritsem.node.SystemResources;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Starts a node of the kit, and waits also for its HTTP server, which comes after its listeners.
 */
final class NodeStart implements StartObserver {

  private final CompletableFuture<String> console = new CompletableFuture<>();

  private NodeStart() {}

  static CompletionStage<RitsemNode> of(Settings settings, Config akka, SystemResources resources) {
    NodeStart start = new NodeStart();
    return RitsemNode.start(settings, akka, resources, start)
        .thenCompose(node -> start.console.thenApply(place -> node));
  }

  @Override
  public void console(String place) {
    console.complete(place);
  }
}
