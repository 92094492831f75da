package dev.ritsem.broker.server.quota;

import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.metadata.quota.QuotaLimits;
import dev.ritsem.broker.metadata.quota.SharedQuota;
import java.util.Map;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.internals.Sanitizer;
import org.jspecify.annotations.Nullable;

/** Which quota of one type holds for a client. */
interface ClientLimits {
  /**
   * A quota and the clients that share it.
   *
   * @param tags of its metrics; clients with the same tags share it
   */
  record Limit(Map<String, String> tags, double perSecond) {
    public Limit {
      tags = Map.copyOf(tags);
    }
  }

  /** Whether no client has a quota. */
  boolean isEmpty();

  /** The client's quota, or null if it has none. */
  @Nullable Limit find(KafkaPrincipal client, String clientId);

  /** These limits, or those that replace them. Called for each request. */
  default ClientLimits newest() {
    return this;
  }

  /** The quotas in the cluster's metadata. */
  record Stored(QuotaLimits limits) implements ClientLimits {
    @Override
    public boolean isEmpty() {
      return limits.isEmpty();
    }

    @Override
    public @Nullable Limit find(KafkaPrincipal client, String clientId) {
      SharedQuota quota = limits.find(client.getName(), clientId);
      return quota == null
          ? null
          : new Limit(
              Map.of("user", tag(quota.user()), "client-id", quota.clientId()), quota.limit());
    }

    /** Kafka's encoding can take nine characters for one, so a long result is shortened. */
    private static String tag(String user) {
      String encoded = Sanitizer.sanitize(user);
      return ClientNames.isKept(encoded) ? encoded : ClientNames.account(encoded);
    }
  }
}
