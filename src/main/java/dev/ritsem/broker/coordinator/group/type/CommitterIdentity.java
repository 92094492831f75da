package dev.ritsem.broker.coordinator.group.type;

import org.jspecify.annotations.Nullable;

/**
 * The identity used to commit offsets: a member and its generation. A consumer outside of the
 * group's membership has an empty member id, no instance id and generation -1.
 *
 * @param instanceId of a static member; null for others
 * @param generationOrEpoch generation of the classic protocol, member epoch of the consumer
 *     protocol; negative without either
 * @param transactional whether the commit is part of a transaction (TxnOffsetCommit)
 * @param apiVersion of the request: errors depend on it (KIP-848)
 */
public record CommitterIdentity(
    String memberId,
    @Nullable String instanceId,
    int generationOrEpoch,
    boolean transactional,
    int apiVersion) {
  /** The generation in requests of consumers that are not members. */
  public static final int NO_GENERATION = -1;

  /** The first version of OffsetCommit with the errors of the consumer protocol. */
  public static final int FIRST_VERSION_WITH_EPOCHS = 9;

  /** The first version of TxnOffsetCommit with these errors (KIP-1319). */
  static final int FIRST_TRANSACTIONAL_VERSION_WITH_EPOCHS = 6;

  /** Whether the request's version has the errors of the consumer protocol. */
  public boolean knowsEpochs() {
    return apiVersion
        >= (transactional ? FIRST_TRANSACTIONAL_VERSION_WITH_EPOCHS : FIRST_VERSION_WITH_EPOCHS);
  }

  /** Whether the request identifies no member. */
  public boolean isEmpty() {
    return generationOrEpoch < 0 && memberId.isEmpty() && instanceId == null;
  }
}
