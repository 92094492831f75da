package dev.ritsem.broker.server.telemetry;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.limit.ClientPattern;
import dev.ritsem.base.limit.LruCache;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsImage;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsSubscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which metrics a client pushes and how often, and rejects pushes that come too early or
 * for an old subscription, like Kafka's ClientMetricsManager. Thread-safe.
 */
public final class ClientMetricsSubscriptions {
  /** The clients that are remembered; beyond it, those that were silent for longest are not. */
  static final int CLIENTS_MAX = 16_384;

  /** The largest push, compressed and decompressed. */
  public static final Setting<Integer> TELEMETRY_BYTES_MAX =
      Setting.ofInt("telemetry.max.bytes", 1024 * 1024)
          .atLeast(1)
          .documentation(
              "Maximum size of a client metrics push (KIP-714), both compressed and decompressed.")
          .build();

  private static final int INTERVAL_MS_DEFAULT = 5 * 60 * 1_000;
  private static final String ALL = "*";

  private static final Logger log = LoggerFactory.getLogger(ClientMetricsSubscriptions.class);

  private final Clock clock;

  private final LruCache<Uuid, Client> clients = new LruCache<>(CLIENTS_MAX);

  private volatile List<Wanted> wanted = List.of();

  /** The source of {@link #wanted}. Most images do not change it. */
  private volatile @Nullable ClientMetricsImage parsed;

  private record Wanted(List<String> metrics, int intervalMs, Map<String, ClientPattern> match) {}

  /**
   * What a client is to push.
   *
   * @param id changes with the content
   * @param metrics prefixes of names; {@code *} for all
   */
  public record Subscription(int id, List<String> metrics, int intervalMs) {}

  /** A subscription without its names, which would take memory for each client. */
  private record Given(int id, int intervalMs) {
    static Given of(Subscription subscription) {
      return new Given(subscription.id(), subscription.intervalMs());
    }
  }

  /** The state of a client. Guarded by the manager. */
  private static final class Client {
    private @Nullable Given subscription;
    private long lastGetMs = Long.MIN_VALUE;
    private long lastPushMs = Long.MIN_VALUE;
    private boolean terminating;

    /** Whether the last push was refused for a reason that a new subscription fixes. */
    private boolean mayAskAgain;
  }

  public ClientMetricsSubscriptions(Clock clock) {
    this.clock = clock;
  }

  /** Applies the subscriptions of a new image. */
  public void update(ClientMetricsImage image) {
    if (image.equals(parsed)) {
      return;
    }
    parsed = image;
    List<Wanted> valid = new ArrayList<>();
    for (ClientMetricsSubscription one : image.all()) {
      try {
        valid.add(new Wanted(one.metrics(), one.intervalMs(), one.match()));
      } catch (WireException e) {
        // Apache Kafka, whose metadata a node may have taken over, accepts larger patterns.
        log.warn(
            "The client metrics subscription {} has no effect: {}", one.name(), e.getMessage());
      }
    }
    wanted = List.copyOf(valid);
  }

  /**
   * The subscription of a client that asks for it.
   *
   * @throws WireException THROTTLING_QUOTA_EXCEEDED if it asks again before its next push is due
   */
  public Subscription subscribe(Uuid instance, TelemetryClient attributes) {
    return give(instance, subscriptionFor(instance, attributes));
  }

  private synchronized Subscription give(Uuid instance, Subscription current) {
    Client client = client(instance);
    long now = nowMs();
    Given known = client.subscription;
    if (known != null
        && !client.mayAskAgain
        && known.equals(Given.of(current))
        && isBefore(now, Math.max(client.lastGetMs, client.lastPushMs), known.intervalMs())) {
      throw tooEarly(instance);
    }
    client.mayAskAgain = false;
    client.lastGetMs = now;
    client.subscription = Given.of(current);
    return current;
  }

  private static boolean isBefore(long now, long last, int intervalMs) {
    return last != Long.MIN_VALUE && now - last < intervalMs;
  }

  private static WireException tooEarly(Uuid instance) {
    return new WireException(
        ErrorCode.THROTTLING_QUOTA_EXCEEDED,
        "Request from the client [%s] arrived before the next push interval time"
            .formatted(instance));
  }

  /**
   * Admits a push.
   *
   * @param terminating whether the client closes: its last push may come early
   * @return what the client pushes
   * @throws WireException INVALID_REQUEST, THROTTLING_QUOTA_EXCEEDED or UNKNOWN_SUBSCRIPTION_ID
   */
  public Subscription admitPush(
      Uuid instance, TelemetryClient attributes, int subscriptionId, boolean terminating) {
    return admit(instance, subscriptionFor(instance, attributes), subscriptionId, terminating);
  }

  private synchronized Subscription admit(
      Uuid instance, Subscription current, int subscriptionId, boolean terminating) {
    Client client = client(instance);
    if (client.terminating) {
      throw WireException.invalidRequest(
          "Client [%s] pushed metrics after its terminating push".formatted(instance));
    }
    Given known = client.subscription;
    if (known == null) {
      // This broker has not seen the client: it had its subscription from another one.
      known = Given.of(current);
      client.subscription = known;
    }
    long now = nowMs();
    boolean firstAfterGet = client.lastGetMs > client.lastPushMs;
    if (!terminating && !firstAfterGet && isBefore(now, client.lastPushMs, known.intervalMs())) {
      throw tooEarly(instance);
    }
    client.lastPushMs = now;
    if (subscriptionId != current.id()) {
      client.mayAskAgain = true;
      throw new WireException(
          ErrorCode.UNKNOWN_SUBSCRIPTION_ID,
          "Unknown client subscription id for the client [%s]".formatted(instance));
    }
    client.terminating = terminating;
    return current;
  }

  private Client client(Uuid instance) {
    return clients.findOrAdd(instance, Client::new);
  }

  /** Patterns can be slow, so this runs outside the lock that all event loops share. */
  private Subscription subscriptionFor(Uuid instance, TelemetryClient client) {
    TreeSet<String> metrics = new TreeSet<>();
    int intervalMs = INTERVAL_MS_DEFAULT;
    for (Wanted one : wanted) {
      if (client.matches(one.match())) {
        metrics.addAll(one.metrics());
        intervalMs = Math.min(intervalMs, one.intervalMs());
      }
    }
    List<String> names = metrics.contains(ALL) ? List.of(ALL) : List.copyOf(metrics);
    return new Subscription(Objects.hash(instance, names, intervalMs), names, intervalMs);
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
  }
}
