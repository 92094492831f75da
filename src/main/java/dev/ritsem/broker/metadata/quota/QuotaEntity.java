package dev.ritsem.broker.metadata.quota;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The clients that a quota is set for: those of a user, with a client id, or both; or those at an
 * address. A component is null if it does not matter, and {@link #DEFAULT} for all clients without
 * a quota of their own.
 */
public record QuotaEntity(@Nullable String user, @Nullable String clientId, @Nullable String ip)
    implements Comparable<QuotaEntity> {
  /** No user, client id or address is empty. */
  public static final String DEFAULT = "";

  private static final Comparator<@Nullable String> NULL_FIRST =
      Comparator.nullsFirst(Comparator.naturalOrder());

  @Override
  public int compareTo(QuotaEntity other) {
    int order = NULL_FIRST.compare(user, other.user);
    if (order == 0) {
      order = NULL_FIRST.compare(clientId, other.clientId);
    }
    return order == 0 ? NULL_FIRST.compare(ip, other.ip) : order;
  }
}
