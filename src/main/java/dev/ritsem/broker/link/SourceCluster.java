package dev.ritsem.broker.link;

import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One user's connections to the source of a link. They are opened when needed, so a missing profile
 * can be added later.
 */
final class SourceCluster {
  private final LinkSources sources;
  private final LinkDefinition link;
  private LinkSources.@Nullable Connections open;
  private boolean isClosed;

  SourceCluster(LinkSources sources, LinkDefinition link) {
    this.sources = sources;
    this.link = link;
  }

  /**
   * Sends requests; the stage also fails if the connections cannot be prepared. On the link's
   * thread.
   */
  <T> CompletionStage<T> ask(Function<ClusterClient, CompletionStage<T>> requests) {
    try {
      if (isClosed) {
        throw new IllegalStateException("The link has stopped");
      }
      if (open == null) {
        open = sources.open(link);
      }
      return requests.apply(open.cluster());
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** The next request reads the profile again, which may have new credentials. */
  void reconnect() {
    if (open != null) {
      open.close().run();
      open = null;
    }
  }

  void close() {
    reconnect();
    isClosed = true;
  }
}
