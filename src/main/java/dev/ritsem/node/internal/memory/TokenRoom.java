package dev.ritsem.node.internal.memory;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.token.StoredToken;
import java.util.Collection;
import java.util.stream.Stream;

/**
 * The part of the room for metadata that delegation tokens may take. Creating one needs no ACL, so
 * they must leave most of it to topics, and one user must leave most of their part to others.
 *
 * @param memoryBytes the room on the smallest node
 * @param snapshotBytes the room in a snapshot
 */
record TokenRoom(long memoryBytes, long snapshotBytes) {
  private static final int PART_OF_ALL = 4;
  private static final int PART_OF_REQUESTER = 32;

  /** Without its principals. */
  private static final ImageSize TOKEN = new ImageSize(300, 150);

  private static final int STRING_BYTES = 50;

  /**
   * Checks the tokens that there would be after a user's request.
   *
   * @throws WireException POLICY_VIOLATION
   */
  void check(Collection<StoredToken> tokens, String requester) {
    if (!fit(tokens.stream().filter(one -> one.requester().equals(requester)), PART_OF_REQUESTER)) {
      throw refusal(requester);
    }
    if (!fit(tokens.stream(), PART_OF_ALL)) {
      throw refusal("all users");
    }
  }

  private boolean fit(Stream<StoredToken> tokens, int part) {
    ImageSize size = tokens.map(TokenRoom::sizeOf).reduce(new ImageSize(0, 0), ImageSize::plus);
    return size.withCopies() <= memoryBytes / part && size.encoded() <= snapshotBytes / part;
  }

  /** An estimate, because measuring all tokens for each new one would take too long. */
  private static ImageSize sizeOf(StoredToken token) {
    long characters =
        token.owner().length()
            + token.requester().length()
            + token.renewers().stream().mapToLong(String::length).sum();
    long strings = 2L + token.renewers().size();
    return TOKEN.plus(new ImageSize(STRING_BYTES * strings + 2 * characters, 3 * characters));
  }

  private static WireException refusal(String whose) {
    return new WireException(
        ErrorCode.POLICY_VIOLATION,
        "The delegation tokens of %s would exceed their part of the metadata. Remove some first."
            .formatted(whose));
  }
}
