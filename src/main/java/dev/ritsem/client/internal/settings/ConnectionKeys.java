package dev.ritsem.client.internal.settings;

import dev.ritsem.base.config.Setting;
import dev.ritsem.client.internal.transport.PropertiesConnector;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The settings that all clients have: addresses, timeouts and pauses between retries. */
public final class ConnectionKeys {
  private static final List<Setting<?>> DECLARED = new ArrayList<>();

  public static final Setting<String> BOOTSTRAP_SERVERS =
      Setting.ofString("bootstrap.servers", "localhost:9092")
          .documentation(
              "Comma-separated list of host:port pairs for the initial connection to the cluster.")
          .addTo(DECLARED);

  public static final Setting<String> CLIENT_ID =
      Setting.ofString("client.id", "ritsem")
          .documentation("A name for this client in the broker's logs, metrics and quotas.")
          .addTo(DECLARED);

  public static final Setting<Integer> REQUEST_TIMEOUT_MS =
      Setting.ofInt("request.timeout.ms", 30_000)
          .atLeast(1)
          .documentation("Maximum time to wait for a response before the connection is closed.")
          .addTo(DECLARED);

  public static final Setting<Integer> SOCKET_CONNECTION_SETUP_TIMEOUT_MS =
      Setting.ofInt("socket.connection.setup.timeout.ms", 10_000)
          .atLeast(1)
          .documentation("Timeout for establishing a connection.")
          .addTo(DECLARED);

  public static final Setting<Long> RECONNECT_BACKOFF_MS =
      Setting.ofLong("reconnect.backoff.ms", 50L)
          .atLeast(0L)
          .documentation(
              "Initial backoff before reconnecting to a broker; doubles after each failure.")
          .addTo(DECLARED);

  public static final Setting<Long> RECONNECT_BACKOFF_MAX_MS =
      Setting.ofLong("reconnect.backoff.max.ms", 1_000L)
          .atLeast(0L)
          .documentation("Maximum backoff between connection attempts to a broker.")
          .addTo(DECLARED);

  public static final Setting<Long> RETRY_BACKOFF_MS =
      Setting.ofLong("retry.backoff.ms", 100L)
          .atLeast(0L)
          .documentation(
              "Initial backoff before a failed request is retried; doubles after each failure.")
          .addTo(DECLARED);

  public static final Setting<Long> RETRY_BACKOFF_MAX_MS =
      Setting.ofLong("retry.backoff.max.ms", 1_000L)
          .atLeast(0L)
          .documentation("Maximum backoff between retries of a request.")
          .addTo(DECLARED);

  public static final Setting<Long> METADATA_MAX_AGE_MS =
      Setting.ofLong("metadata.max.age.ms", 300_000L)
          .atLeast(0L)
          .documentation("Maximum age of cached metadata before it is refreshed.")
          .addTo(DECLARED);

  public static final Setting<Integer> SEND_BUFFER_BYTES =
      Setting.ofInt("send.buffer.bytes", -1)
          .atLeast(-1)
          .documentation("Socket send buffer; -1 leaves it to the operating system.")
          .addTo(DECLARED);

  public static final Setting<Integer> RECEIVE_BUFFER_BYTES =
      Setting.ofInt("receive.buffer.bytes", -1)
          .atLeast(-1)
          .documentation("Socket receive buffer; -1 leaves it to the operating system.")
          .addTo(DECLARED);

  public static final Setting<Long> BROKER_UNAVAILABLE_MAX_MS =
      Setting.ofLong("ritsem.client.broker.unavailable.max.ms", 60_000L)
          .atLeast(1L)
          .documentation(
              "A stream fails if it can reach no broker for this long. The error contains the"
                  + " addresses.")
          .addTo(DECLARED);

  /** These, and Kafka's {@code security.protocol}, {@code ssl.*} and {@code sasl.*}. */
  public static final List<Setting<?>> ALL =
      Stream.concat(DECLARED.stream(), PropertiesConnector.SETTINGS.stream()).toList();

  private ConnectionKeys() {}
}
