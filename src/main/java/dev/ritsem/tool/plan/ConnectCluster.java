package dev.ritsem.tool.plan;

import dev.ritsem.client.internal.connect.ConnectRest;
import dev.ritsem.client.internal.connect.ConnectRestException;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus;
import dev.ritsem.tool.plan.WantedConnector.State;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/** Reads and changes the connectors of Kafka Connect, through one of its workers. */
public final class ConnectCluster {
  private static final CompletionStage<?> DONE = CompletableFuture.completedFuture(true);

  private final ConnectRest rest;

  public ConnectCluster(ConnectRest rest) {
    this.rest = rest;
  }

  private interface Call<T> {
    T run() throws IOException, InterruptedException;
  }

  /** All connectors by name; null if no worker runs. */
  @Nullable SortedMap<String, PresentConnector> present() {
    return call(this::read).orElse(null);
  }

  private Optional<SortedMap<String, PresentConnector>> read()
      throws IOException, InterruptedException {
    List<ConnectorStatus> connectors;
    try {
      connectors = rest.connectors();
    } catch (ConnectException | ConnectRestException e) {
      if (e instanceof ConnectRestException refusal && refusal.isUnauthorized()) {
        throw refusal;
      }
      // The usual port may be that of another program.
      return Optional.empty();
    }
    SortedMap<String, PresentConnector> present = new TreeMap<>();
    for (ConnectorStatus connector : connectors) {
      Map<String, String> config = rest.config(connector.name());
      if (config != null) {
        present.put(
            connector.name(), new PresentConnector(new TreeMap<>(config), state(connector)));
      }
    }
    return Optional.of(present);
  }

  /** A failed connector is to run, too. */
  private static State state(ConnectorStatus connector) {
    return switch (connector.connector().state()) {
      case "PAUSED" -> State.PAUSED;
      case "STOPPED" -> State.STOPPED;
      default -> State.RUNNING;
    };
  }

  CompletionStage<?> check(Map<String, String> config) {
    List<String> problems = call(() -> rest.problems(config));
    if (!problems.isEmpty()) {
      throw new InvalidRequestException(String.join("; ", problems));
    }
    return DONE;
  }

  CompletionStage<?> put(String name, Map<String, String> config) {
    return call(() -> {
      rest.put(name, config);
      return DONE;
    });
  }

  CompletionStage<?> setState(String name, State state) {
    return call(() -> {
      switch (state) {
        case RUNNING -> rest.resume(name);
        case PAUSED -> rest.pause(name);
        case STOPPED -> rest.stop(name);
      }
      return DONE;
    });
  }

  private static <T> T call(Call<T> call) {
    try {
      return call.run();
    } catch (ConnectRestException e) {
      throw new InvalidRequestException(e.getMessage(), e);
    } catch (IOException e) {
      throw new DisconnectException("cannot reach the Kafka Connect worker: " + e, e);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }
}
