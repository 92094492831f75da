package dev.ritsem.wire.routing;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * A tagged field (KIP-482) that limits ListGroups to one group, at its coordinator. Kafka's own
 * requests about one group depend on its type, and return all of its members. A broker that does
 * not know the tag lists all groups.
 */
public final class OnlyGroupTag {
  /** Far from the tags that Apache Kafka assigns, and after that of {@link WithExpiredTag}. */
  private static final int TAG = 10_071;

  private OnlyGroupTag() {}

  public static ListGroupsRequestData request(String group) {
    ListGroupsRequestData request = new ListGroupsRequestData();
    request
        .unknownTaggedFields()
        .add(new RawTaggedField(TAG, group.getBytes(StandardCharsets.UTF_8)));
    return request;
  }

  /** The group in a request. A tag that is longer than any group ID is ignored. */
  public static Optional<String> in(ListGroupsRequestData request) {
    return request.unknownTaggedFields().stream()
        .filter(field -> field.tag() == TAG && field.size() <= Short.MAX_VALUE)
        .findFirst()
        .map(field -> new String(field.data(), StandardCharsets.UTF_8));
  }
}
