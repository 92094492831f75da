package dev.ritsem.client.internal.persistence;

import akka.actor.AbstractExtensionId;
import akka.actor.ActorSystem;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.Connector;
import dev.ritsem.client.internal.akkainternal.persistence.JournalAdapters;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** An actor system's connections to journals. The plugins of one configuration block share one. */
public final class JournalConnections implements Extension {
  private static final AbstractExtensionId<JournalConnections> ID =
      new AbstractExtensionId<>() {
        @Override
        public JournalConnections createExtension(ExtendedActorSystem system) {
          return new JournalConnections(system);
        }
      };

  private final ActorSystem system;
  private final Map<String, JournalConnection> connections = new ConcurrentHashMap<>();

  /** Decided once: by the application, or else by the first plugin. */
  private final CompletableFuture<Optional<Connector>> connector = new CompletableFuture<>();

  private JournalConnections(ActorSystem system) {
    this.system = system;
  }

  public static JournalConnections of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  public void useConnector(Connector chosen) {
    if (!connector.complete(Optional.of(chosen))) {
      throw new IllegalStateException(
          "set the connector once, before the first entity or query starts");
    }
  }

  /** The connection that the parent block of a plugin's configuration describes. */
  JournalConnection forPlugin(String pluginId) {
    int dot = pluginId.lastIndexOf('.');
    if (dot < 0) {
      throw new SettingsException(
          "The plugin " + pluginId + " must be inside a copy of the block ritsem.persistence");
    }
    connector.complete(Optional.empty());
    return connections.computeIfAbsent(
        pluginId.substring(0, dot),
        path ->
            new JournalConnection(
                system,
                JournalConfig.of(system, path, connector.join()),
                new JournalAdapters(system, path + ".journal")));
  }
}
