package dev.ritsem.broker.server.share;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * A tagged field (KIP-482) with which a broker names the account that pays for what its request
 * stores. Only believe it from a sender that may act for the cluster.
 */
public final class PayerTag {
  /** Far from the tags that Apache Kafka assigns. */
  private static final int TAG = 10_062;

  private PayerTag() {}

  static void add(ApiMessage request, String account) {
    request
        .unknownTaggedFields()
        .add(new RawTaggedField(TAG, account.getBytes(StandardCharsets.UTF_8)));
  }

  public static Optional<String> in(ApiMessage request) {
    return request.unknownTaggedFields().stream()
        .filter(field -> field.tag() == TAG)
        .map(field -> new String(field.data(), StandardCharsets.UTF_8))
        .findFirst();
  }
}
