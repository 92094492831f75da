package dev.ritsem.client.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.calls.ClientUsage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What the clients of all brokers use per second: from their usage now and a moment ago. Used by
 * one reading after the other.
 *
 * @param clients the busiest first
 * @param missing brokers without an answer, with the reason
 */
public record ClientTraffic(
    long nanos,
    Map<Integer, BrokerClients> readings,
    List<Client> clients,
    SortedMap<Integer, String> missing) {
  /** Before the first reading. */
  public static final ClientTraffic NONE =
      new ClientTraffic(0, Map.of(), List.of(), Collections.emptySortedMap());

  /**
   * The clients of a broker.
   *
   * @param fault why they are not known; null if they are
   */
  public record BrokerClients(List<ClientUsage> clients, @Nullable String fault) {}

  /**
   * All connections with the same user and client id.
   *
   * @param nodes bytes per second in both directions, by broker
   */
  public record Client(
      String user,
      String clientId,
      SortedSet<String> addresses,
      SortedSet<String> software,
      long connections,
      double requestsPerSecond,
      double inPerSecond,
      double outPerSecond,
      SortedMap<Integer, Double> nodes) {
    @JsonIgnore
    public double bytesPerSecond() {
      return inPerSecond + outPerSecond;
    }
  }

  private record Name(String user, String clientId) implements Comparable<Name> {
    private static final Comparator<Name> ORDER =
        Comparator.comparing(Name::user).thenComparing(Name::clientId);

    @Override
    public int compareTo(Name other) {
      return ORDER.compare(this, other);
    }
  }

  /** A client at one broker, now and before. */
  private record Change(int node, ClientUsage now, ClientUsage before) {
    double requests() {
      return Math.max(0, now.requests() - before.requests());
    }

    /** A closed connection takes its usage with it. */
    double in() {
      return Math.max(0, now.in() - before.in());
    }

    double out() {
      return Math.max(0, now.out() - before.out());
    }
  }

  /** The traffic with a newer reading of each broker. */
  public ClientTraffic next(Map<Integer, BrokerClients> now, Clock clock) {
    long time = clock.nanoTime();
    double rate = time > nanos ? TimeUnit.SECONDS.toNanos(1) / (double) (time - nanos) : 0;
    Map<Name, List<Change>> changes = new HashMap<>();
    SortedMap<Integer, String> missing = new TreeMap<>();
    now.forEach((node, found) -> {
      if (found.fault() != null) {
        missing.put(node, found.fault());
      }
      Map<ClientUsage.Client, ClientUsage> before = new HashMap<>();
      BrokerClients known = readings.get(node);
      if (known != null) {
        known.clients().forEach(one -> before.put(one.client(), one));
      }
      for (ClientUsage one : found.clients()) {
        changes
            .computeIfAbsent(
                new Name(one.client().user(), one.client().id()), added -> new ArrayList<>())
            .add(new Change(node, one, before.getOrDefault(one.client(), one)));
      }
    });
    return new ClientTraffic(
        time,
        now,
        changes.entrySet().stream()
            .map(one -> client(one.getKey(), one.getValue(), rate))
            .sorted(
                Comparator.comparingDouble((Client client) -> -client.bytesPerSecond())
                    .thenComparing(Client::user)
                    .thenComparing(Client::clientId))
            .toList(),
        missing);
  }

  /**
   * @param rate by which a change is multiplied to have it per second
   */
  private static Client client(Name name, List<Change> changes, double rate) {
    SortedSet<String> addresses = new TreeSet<>();
    SortedSet<String> software = new TreeSet<>();
    SortedMap<Integer, Double> nodes = new TreeMap<>();
    for (Change one : changes) {
      addresses.add(one.now().client().address());
      software.add(one.now().client().software());
      nodes.merge(one.node(), (one.in() + one.out()) * rate, Double::sum);
    }
    software.remove("");
    return new Client(
        name.user(),
        name.clientId(),
        addresses,
        software,
        changes.stream().mapToLong(one -> one.now().connections()).sum(),
        changes.stream().mapToDouble(Change::requests).sum() * rate,
        changes.stream().mapToDouble(Change::in).sum() * rate,
        changes.stream().mapToDouble(Change::out).sum() * rate,
        nodes);
  }
}
