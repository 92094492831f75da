package dev.ritsem.broker.server;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.security.ListenerSecurity;
import dev.ritsem.broker.security.ScramCredentials;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * The listeners with TLS, and a few threads for operations that would block event loops: private
 * key operations, and reading key files. A node without such listeners has no such threads.
 */
final class SecuredListeners implements AutoCloseable {
  private static final int THREADS = Math.max(2, Runtime.getRuntime().availableProcessors() / 2);

  /** How soon a changed key file is noticed. */
  private static final long KEY_CHECK_MS = 2_000;

  private final Map<String, ListenerSecurity> byName = new HashMap<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final @Nullable ScheduledExecutorService threads;
  private final @Nullable HandshakeTurns handshakes;

  /**
   * Loads the keys of all listeners.
   *
   * @throws SettingsException if they cannot be used, or a setting names a listener that is none
   */
  SecuredListeners(
      Settings settings, List<Listener> listeners, ScramCredentials credentials, Clock clock) {
    checkPrefixes(settings, listeners);
    for (Listener listener : listeners) {
      if (!listener.isPlaintext()
          || ListenerSecurity.hasPrincipalBuilder(settings, listener.name())) {
        byName.put(
            listener.name(),
            new ListenerSecurity(
                settings,
                listener.name(),
                SecurityProtocol.forName(listener.securityProtocol()),
                credentials));
      }
    }
    threads = byName.isEmpty() ? null : threads(clock);
    handshakes =
        threads == null ? null : new HandshakeTurns(new FairExecutor(threads, THREADS), THREADS);
  }

  private ScheduledExecutorService threads(Clock clock) {
    ScheduledExecutorService executor = IdleThreads.scheduled("ritsem-security", THREADS);
    ScheduledFuture<?> _ =
        executor.scheduleWithFixedDelay(
            PeriodicTask.of(
                "reload the TLS keys",
                () ->
                    byName
                        .values()
                        .forEach(security -> {
                          security.reloadKeys();
                          security.warnOfExpiry(clock.nowMs());
                        })),
            KEY_CHECK_MS,
            KEY_CHECK_MS,
            TimeUnit.MILLISECONDS);
    return executor;
  }

  /** A slip in a listener's name would leave the listener without its protection. */
  private static void checkPrefixes(Settings settings, List<Listener> listeners) {
    List<String> prefixes =
        Stream.concat(
                listeners.stream().map(Listener::name),
                SocketServerSettings.controllerProtocols(settings).keySet().stream())
            .map(name -> SettingsCatalogue.LISTENER_PREFIX + LetterCase.lower(name) + ".")
            .toList();
    for (Setting<?> setting : settings.given()) {
      if (setting.name().startsWith(SettingsCatalogue.LISTENER_PREFIX)
          && prefixes.stream().noneMatch(setting.name()::startsWith)) {
        throw new SettingsException(
            ("%s (%s) refers to a listener that does not exist; listener settings must"
                    + " start with %s")
                .formatted(
                    setting, settings.source(setting).orElse(""), String.join(" or ", prefixes)));
      }
    }
  }

  /** When the certificate of each listener with TLS expires. */
  MetricsSource metrics() {
    List<String> encrypted =
        byName.entrySet().stream()
            .filter(one -> one.getValue().encrypts())
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    MetricTable<String> table =
        new MetricTable<String>(
                List.of("listener"),
                MetricTable.Rows.<String>searching(() -> encrypted, List::of)
                    .changingWith(() -> encrypted))
            .gauge(
                MetricName.of("ritsem.network", "SocketServer", "Value")
                    .tagged("name", "CertificateExpirySeconds"),
                listener ->
                    Objects.requireNonNull(byName.get(listener))
                        .certificateExpiry()
                        .map(end -> (double) end.getEpochSecond())
                        .orElse(Double.NaN));
    return new MetricsSource() {
      @Override
      public List<MetricTable<?>> tables() {
        return List.of(table);
      }
    };
  }

  /** Begins what the listener demands of a new connection. */
  void open(Listener listener, SocketConnection connection) {
    ListenerSecurity security = byName.get(listener.name());
    if (security == null || handshakes == null) {
      connection.openPlaintext(client -> KafkaPrincipal.ANONYMOUS);
    } else if (listener.isPlaintext()) {
      connection.openPlaintext(security::principal);
    } else {
      connection.open(
          security.encrypts()
              ? new TlsNegotiation(listener, security, handshakes, connection)
              : null,
          security.authenticates() ? security : null);
    }
  }

  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    if (threads != null) {
      threads.shutdown();
    }
    byName.values().forEach(ListenerSecurity::close);
  }
}
