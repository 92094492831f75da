package dev.ritsem.client.serde;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.wire.registryclient.RegistryClient;
import dev.ritsem.wire.registryclient.SchemaSettings;
import dev.ritsem.wire.routing.Retries;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.NetworkException;

/**
 * The connection of serdes to a schema registry: Ritsem's, or any other with Confluent's API. It is
 * immutable and thread-safe, so share one in your application. It runs requests on its own threads,
 * which stop when idle, and does not have to be closed.
 */
public final class SchemaRegistry {
  private static final String AUTO_REGISTER = "auto.register.schemas";
  private static final int THREADS = 2;
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(100), Duration.ofSeconds(1));

  private final RegistryClient client;
  private final boolean registers;
  private final Duration timeout;
  private final ScheduledExecutorService threads;
  private final Clock clock;

  /** Blocking calls to the registry that are safe to repeat. */
  interface Lookup<V> {
    V run() throws IOException, InterruptedException;
  }

  private SchemaRegistry(
      RegistryClient client,
      boolean registers,
      Duration timeout,
      ScheduledExecutorService threads,
      Clock clock) {
    this.client = client;
    this.registers = registers;
    this.timeout = timeout;
    this.threads = threads;
    this.clock = clock;
  }

  /**
   * A registry that needs no credentials.
   *
   * @param urls one URL, or several for failover, separated by commas
   */
  public static SchemaRegistry create(String urls) {
    return create(Map.of(SchemaSettings.URL_NAME, urls));
  }

  /**
   * A registry from the properties of Confluent's serializers: {@code schema.registry.url}, {@code
   * basic.auth.user.info}, {@code bearer.auth.token}, {@code schema.registry.ssl.*} and {@code
   * auto.register.schemas}. Other properties are ignored.
   */
  public static SchemaRegistry create(Map<String, String> properties) {
    return create(properties, SystemClock.INSTANCE);
  }

  static SchemaRegistry create(Map<String, String> properties, Clock clock) {
    String registers = properties.getOrDefault(AUTO_REGISTER, "true");
    if (!registers.equals("true") && !registers.equals("false")) {
      throw new SettingsException(AUTO_REGISTER + " must be true or false, but is " + registers);
    }
    return new SchemaRegistry(
        new RegistryClient(properties),
        Boolean.parseBoolean(registers),
        DEFAULT_TIMEOUT,
        IdleThreads.scheduled("ritsem-serde", THREADS),
        clock);
  }

  /** A copy with another limit on the wait for a schema, including retries. Default: 30 seconds. */
  public SchemaRegistry withTimeout(Duration timeout) {
    if (timeout.toMillis() <= 0) {
      throw new IllegalArgumentException("the timeout must be positive, but is " + timeout);
    }
    return new SchemaRegistry(client, registers, timeout, threads, clock);
  }

  RegistryClient client() {
    return client;
  }

  Clock clock() {
    return clock;
  }

  /**
   * The version of a subject with this schema, which is registered if necessary and allowed.
   * Blocks.
   */
  JsonNode versionOf(String subject, JsonNode schema) throws IOException, InterruptedException {
    try {
      return client.find(subject, schema);
    } catch (FileNotFoundException e) {
      if (!registers) {
        throw new IOException(
            "the schema is not registered, and " + AUTO_REGISTER + " is false", e.getCause());
      }
      client.register(subject, schema);
      return client.find(subject, schema);
    }
  }

  /** Runs a lookup in the background. It fails only with a {@link SchemaRegistryException}. */
  <V> CompletableFuture<V> start(String what, Lookup<V> lookup) {
    return new Retries(threads, clock, timeout.toMillis(), BACKOFF)
        .run("requests", () -> CompletableFuture.supplyAsync(() -> attempt(lookup), threads))
        .toCompletableFuture()
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failure -> {
          Throwable cause = CompletionCause.of(failure);
          String reason =
              cause instanceof TimeoutException
                  ? "no response from the schema registry within " + timeout.toMillis() + " ms"
                  : cause.getMessage();
          throw new SchemaRegistryException("Cannot " + what + ": " + reason, cause);
        });
  }

  private static <V> V attempt(Lookup<V> lookup) {
    try {
      return lookup.run();
    } catch (IOException e) {
      String detail = e.getCause() == null ? null : e.getCause().getMessage();
      String reason =
          e.getMessage() + (detail == null || detail.isEmpty() ? "" : " (" + detail + ")");
      throw RegistryClient.isFinal(e)
          ? new KafkaException(reason, e)
          : new NetworkException(reason, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KafkaException("interrupted", e);
    }
  }
}
