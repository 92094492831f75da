package dev.ritsem.wire.routing;

import dev.ritsem.base.limit.ClientNames;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * A tagged field (KIP-482) with which a broker names the account that pays for what its request
 * stores, and in whose turn it is served. Only believe it from a sender that may act for the
 * cluster.
 */
public final class PayerTag {
  /** The requests that a user can make slow. A node sends them on a connection of their payer. */
  public static final Set<ApiKeys> APIS_WITH_TURNS =
      Set.of(ApiKeys.PRODUCE, ApiKeys.FETCH, ApiKeys.LIST_OFFSETS, ApiKeys.ENVELOPE);

  /** Far from the tags that Apache Kafka assigns. */
  private static final int TAG = 10_062;

  /** Any client can send the tag, so a longer one is ignored without decoding it. */
  private static final int NAME_BYTES_MAX = 4_096;

  private PayerTag() {}

  /** Names the payer of a request, or of a part of one, that has none yet. */
  public static void add(Message request, String account) {
    byte[] name = ClientNames.account(account).getBytes(StandardCharsets.UTF_8);
    request.unknownTaggedFields().add(new RawTaggedField(TAG, name));
  }

  public static Optional<String> in(Message request) {
    for (RawTaggedField field : request.unknownTaggedFields()) {
      if (field.tag() == TAG && field.size() <= NAME_BYTES_MAX) {
        return Optional.of(ClientNames.account(new String(field.data(), StandardCharsets.UTF_8)));
      }
    }
    return Optional.empty();
  }

  /** The same brokers, with a payer in each request of {@link #APIS_WITH_TURNS} that has none. */
  public static BrokerClient on(BrokerClient brokers, Supplier<String> payer) {
    return (broker, api, request, version) -> {
      if (APIS_WITH_TURNS.contains(api) && in(request).isEmpty()) {
        add(request, payer.get());
      }
      return brokers.send(broker, api, request, version);
    };
  }
}
