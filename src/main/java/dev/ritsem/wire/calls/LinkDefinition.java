package dev.ritsem.wire.calls;

import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientPattern;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a link copies, and from where.
 *
 * @param bootstrapServers of a source without TLS and SASL; empty with a profile
 * @param profile names a file on each broker with the source's address and credentials, which thus
 *     neither enter the metadata nor can be sent elsewhere
 * @param topics a regular expression for the source's topics, and {@code groups} for its groups
 * @param prefix of the names of the mirrors and the groups; usually empty
 * @param replicationFactor of new mirrors; 0 for that of their source, as far as there are brokers
 * @param copiesAccess whether it copies all ACLs, client quotas and users
 * @param reverses whether topics of this cluster become the mirrors of their promoted copies
 */
public record LinkDefinition(
    String name,
    String bootstrapServers,
    String profile,
    String topics,
    String groups,
    String prefix,
    int replicationFactor,
    boolean copiesAccess,
    boolean reverses) {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._-]{0,63}");
  private static final int TEXT_LENGTH_MAX = 8_192;

  public LinkDefinition {
    Stream.of(name, bootstrapServers, profile, topics, groups, prefix)
        .forEach(Objects::requireNonNull);
  }

  /** All its texts. */
  public List<String> texts() {
    return List.of(name, bootstrapServers, profile, topics, groups, prefix);
  }

  /**
   * Checks what a client has sent.
   *
   * @throws WireException INVALID_REQUEST or INVALID_REGULAR_EXPRESSION
   */
  public void validate() {
    require(
        texts().stream().allMatch(text -> text.length() <= TEXT_LENGTH_MAX),
        "The addresses and each pattern may have at most %s characters."
            .formatted(TEXT_LENGTH_MAX));
    requireName("name of a link", name);
    require(
        bootstrapServers.isEmpty() != profile.isEmpty(),
        "A link needs either bootstrap servers or a profile.");
    if (profile.isEmpty()) {
      requireAddresses();
    } else {
      requireName("name of a profile", profile);
    }
    if (!prefix.isEmpty()) {
      requireName("prefix", prefix);
      require(!copiesAccess, "A link with a prefix cannot copy ACLs, quotas and users.");
      require(!reverses, "A reversed link cannot have a prefix.");
    }
    require(replicationFactor >= 0, "The replication factor must not be negative.");
    var _ = ClientPattern.compile(topics);
    var _ = ClientPattern.compile(groups);
  }

  private void requireAddresses() {
    try {
      require(
          !BrokerAddress.parseList(bootstrapServers).isEmpty(), "There is no bootstrap server.");
    } catch (IllegalArgumentException e) {
      throw WireException.invalidRequest("The bootstrap servers are invalid: " + e.getMessage());
    }
  }

  private static void requireName(String what, String text) {
    require(
        NAME.matcher(text).matches(),
        "The %s must have 1 to 64 ASCII letters, digits, '.', '_' or '-', and begin with a letter or a digit."
            .formatted(what));
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw WireException.invalidRequest(otherwise);
    }
  }
}
