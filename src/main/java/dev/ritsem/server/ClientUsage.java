package dev.ritsem.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.jspecify.annotations.Nullable;

/**
 * What a client uses at one broker, in all since its connections were opened.
 *
 * <p>Kafka's protocol has no request for that. DescribeClientQuotas needs the permission that is
 * wanted here, and its response has numbers by client. So with a private entity type it describes
 * the usage instead of the quotas. Brokers that do not know the type refuse it.
 */
public record ClientUsage(Client client, long connections, long requests, long in, long out) {
  private static final String ENTITY_TYPE = "ritsem-usage";

  /**
   * Who uses it.
   *
   * @param user the principal, for example {@code User:billing}
   * @param id empty if it has none
   * @param software the name of its library; empty if unknown
   */
  public record Client(String user, String id, String address, String software) {}

  /** Sums the connections of each client. */
  public static List<ClientUsage> of(List<ClientConnection> connections) {
    Map<Client, ClientUsage> clients = new HashMap<>();
    for (ClientConnection one : connections) {
      Client client =
          new Client(
              one.user(),
              Objects.requireNonNullElse(one.clientId(), ""),
              one.address(),
              one.software());
      clients.merge(
          client,
          new ClientUsage(client, 1, one.requests(), one.bytesIn(), one.bytesOut()),
          ClientUsage::plus);
    }
    return List.copyOf(clients.values());
  }

  private ClientUsage plus(ClientUsage more) {
    return new ClientUsage(
        client,
        connections + more.connections,
        requests + more.requests,
        in + more.in,
        out + more.out);
  }

  /** Asks a broker for the usage of its clients. */
  public static DescribeClientQuotasRequestData request() {
    return request(ENTITY_TYPE, null);
  }

  /**
   * A request with a private entity type.
   *
   * @param match what it says besides; null for nothing
   */
  static DescribeClientQuotasRequestData request(String entityType, @Nullable String match) {
    return new DescribeClientQuotasRequestData()
        .setComponents(
            List.of(
                new ComponentData()
                    .setEntityType(entityType)
                    .setMatchType(
                        match == null
                            ? DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED
                            : DescribeClientQuotasRequest.MATCH_TYPE_EXACT)
                    .setMatch(match)));
  }

  /** Whether a request asks for the usage. */
  public static boolean isWanted(DescribeClientQuotasRequestData request) {
    return request.equals(request());
  }

  /** The usage as an entry of the response. */
  public EntryData entry() {
    return new EntryData()
        .setEntity(
            List.of(
                entity("user", client.user),
                entity("client-id", client.id),
                entity("ip", client.address),
                entity("software", client.software)))
        .setValues(
            List.of(
                value("connections", connections),
                value("requests", requests),
                value("in", in),
                value("out", out)));
  }

  private static EntityData entity(String type, String name) {
    return new EntityData().setEntityType(type).setEntityName(name);
  }

  private static ValueData value(String key, long value) {
    return new ValueData().setKey(key).setValue((double) value);
  }

  /** Reads an entry of the response. */
  public static ClientUsage of(EntryData entry) {
    Map<String, String> names =
        entry.entity().stream()
            .collect(Collectors.toMap(EntityData::entityType, EntityData::entityName));
    Map<String, Double> values =
        entry.values().stream().collect(Collectors.toMap(ValueData::key, ValueData::value));
    return new ClientUsage(
        new Client(
            names.getOrDefault("user", ""),
            names.getOrDefault("client-id", ""),
            names.getOrDefault("ip", ""),
            names.getOrDefault("software", "")),
        values.getOrDefault("connections", 0.0).longValue(),
        values.getOrDefault("requests", 0.0).longValue(),
        values.getOrDefault("in", 0.0).longValue(),
        values.getOrDefault("out", 0.0).longValue());
  }
}
