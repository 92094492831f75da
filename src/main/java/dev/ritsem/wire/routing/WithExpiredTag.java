package dev.ritsem.wire.routing;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * A tagged field (KIP-482) with which a broker asks for expired records too, because it leaves them
 * out itself. Only follow it for a sender that may act for the cluster.
 */
public final class WithExpiredTag {
  /** Far from the tags that Apache Kafka assigns, and after that of {@link PayerTag}. */
  private static final int TAG = 10_070;

  private WithExpiredTag() {}

  public static void add(FetchRequestData request) {
    request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
  }

  public static boolean isIn(FetchRequestData request) {
    return request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
  }
}
