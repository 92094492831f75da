package dev.ritsem.broker.server.handler;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import java.util.Collection;

/**
 * Limits of group requests beyond those of the decoder (a string has at most 32,767 bytes, as in
 * coordinator records). A coordinator stores these data in one batch, which must fit into the
 * topic's maximum batch size.
 */
public final class GroupLimits {
  /** Groups in one request; the response for each is much larger than its name. */
  public static final int GROUPS_MAX = 10_000;

  /** Members in one LeaveGroup request. */
  public static final int MEMBERS_MAX = 10_000;

  /** Protocols in a JoinGroup request; Kafka's clients send two, Connect three. */
  public static final int PROTOCOLS_MAX = 100;

  /** Total metadata of a member's protocols. */
  public static final int METADATA_BYTES_MAX = 1 << 20;

  /** Topics in a member's subscription, and its owned partitions. */
  public static final int SUBSCRIPTION_MAX = 100_000;

  private GroupLimits() {}

  /**
   * Checks the id of a group with members. Commits of consumers without a group may have an empty
   * id, as in Kafka.
   *
   * @throws WireException INVALID_GROUP_ID
   */
  public static void checkGroupId(String groupId) {
    if (groupId.isEmpty()) {
      throw new WireException(ErrorCode.INVALID_GROUP_ID, "The group id must not be empty.");
    }
  }

  /**
   * Checks the size of a list.
   *
   * @throws WireException INVALID_REQUEST
   */
  public static void checkCount(Collection<?> things, int most, String name) {
    if (things.size() > most) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST, "More than %s %s in one request.".formatted(most, name));
    }
  }
}
