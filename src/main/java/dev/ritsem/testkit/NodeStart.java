package dev.ritsem.testkit;

import com.typesafe.config.Config;
import dev.ritsem.base.config.Settings;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.node.internal.SystemResources;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Starts a node of the kit, and waits also for its HTTP server, which comes after its listeners.
 */
final class NodeStart implements StartObserver {

  private final CompletableFuture<String> console = new CompletableFuture<>();

  CompletionStage<RitsemNode> run(Settings settings, Config akka, SystemResources resources) {
    return RunningNode.start(settings, akka, resources, this)
        .thenCompose(node -> console.thenApply(place -> node));
  }

  /** The URL of the HTTP server of the started node. */
  String httpUrl() {
    String place = console.getNow("not started");
    if (!place.startsWith("http")) {
      throw new IllegalStateException("the node has no HTTP server: " + place);
    }
    // A note can follow the URL.
    return place.split(" ", 2)[0];
  }

  @Override
  public void console(String place) {
    console.complete(place);
  }
}
