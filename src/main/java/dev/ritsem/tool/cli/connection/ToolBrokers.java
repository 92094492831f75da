package dev.ritsem.tool.cli.connection;

import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.client.Admin;
import dev.ritsem.client.internal.transport.ConnectedBrokers;
import dev.ritsem.client.internal.transport.PropertiesConnector;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Retries;
import dev.ritsem.wire.transport.EventLoops;
import dev.ritsem.wire.transport.TransportOptions;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A command's connections to the brokers of its cluster, made when they are first used. */
public final class ToolBrokers implements AutoCloseable {
  private static final int CONNECT_MS = 5_000;
  private static final int RECONNECT_MS = 100;
  private static final int RECONNECT_MS_MAX = 1_000;
  private static final int SYSTEM_BUFFER = -1;
  private static final int FRAME_BYTES_MAX = 100_000_000;
  private static final Duration CLOSE = Duration.ofSeconds(1);

  private final ConnectionOptions options;

  /** Guarded by this. */
  private @Nullable Open open;

  private record Open(
      EventLoops loops, Transport transport, ConnectedBrokers brokers, Admin admin) {}

  public ToolBrokers(ConnectionOptions options) {
    this.options = options;
  }

  public ConnectedBrokers brokers() {
    return open().brokers();
  }

  public Admin admin() {
    return open().admin();
  }

  private synchronized Open open() {
    if (open == null) {
      EventLoops loops = EventLoops.ofClients(1);
      Transport transport =
          new PropertiesConnector(options.servers().list(), options.adminProperties())
              .open(
                  new TransportOptions(
                      "ritsem-tool",
                      (int) options.timeout().toMillis(),
                      CONNECT_MS,
                      RECONNECT_MS,
                      RECONNECT_MS_MAX,
                      SYSTEM_BUFFER,
                      SYSTEM_BUFFER,
                      FRAME_BYTES_MAX,
                      loops,
                      SystemClock.INSTANCE,
                      new Random()));
      ConnectedBrokers brokers = new ConnectedBrokers(transport);
      int timeoutMs = (int) options.timeout().toMillis();
      Retries retries =
          new Retries(
              loops.timers(),
              SystemClock.INSTANCE,
              timeoutMs,
              new Backoff(RECONNECT_MS, RECONNECT_MS_MAX, new Random()));
      open =
          new Open(
              loops,
              transport,
              brokers,
              Admin.over(new ClusterClient(brokers, ConnectedBrokers.ANY), retries, timeoutMs));
    }
    return open;
  }

  /** The schema registry of the cluster. */
  public RemoteRegistry registry() {
    return new RemoteRegistry(
        (broker, api, request, version) -> brokers().send(broker, api, request, version),
        ConnectedBrokers.ANY);
  }

  @Override
  public synchronized void close() {
    if (open != null) {
      open.admin().close();
      EventLoops loops = open.loops();
      open.transport()
          .close()
          .thenCompose(closed -> loops.close(CLOSE))
          .toCompletableFuture()
          .completeOnTimeout(null, 2 * CLOSE.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }
}
