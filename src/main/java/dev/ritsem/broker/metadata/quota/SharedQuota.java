package dev.ritsem.broker.metadata.quota;

import dev.ritsem.base.limit.ClientNames;

/**
 * A quota and the clients that share it, like the metric tags of Kafka's quotas.
 *
 * @param user whose clients share it; empty if the user does not matter
 * @param clientId of the clients that share it; empty if it does not matter. Ids with the same
 *     first 255 characters share a quota: clients can invent ids, and each is remembered
 */
public record SharedQuota(String user, String clientId, double limit) {
  public SharedQuota {
    clientId = ClientNames.kept(clientId);
  }
}
