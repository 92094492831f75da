package dev.ritsem.client.internal.transaction;

import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The two transaction protocols. The version of each request tells the broker which one is used.
 */
enum TransactionProtocol {
  /**
   * KIP-98: the producer registers each partition, and each group whose offsets it commits, before
   * it writes. One epoch lasts for many transactions.
   */
  V1,
  /**
   * KIP-890: the brokers add partitions to the transaction; each end of a transaction raises the
   * epoch.
   */
  V2;

  private static final String FEATURE = "transaction.version";
  private static final short FEATURE_LEVEL = 2;

  /** The lowest versions that carry the second protocol. */
  private static final Map<ApiKeys, Integer> NEEDED =
      Map.of(ApiKeys.PRODUCE, 12, ApiKeys.TXN_OFFSET_COMMIT, 5, ApiKeys.END_TXN, 5);

  /** The cluster's protocol: the second one requires the finalised feature and the API versions. */
  static TransactionProtocol of(ApiVersionsResponseData response) {
    var feature = response.finalizedFeatures().find(FEATURE);
    boolean finalized = feature != null && feature.maxVersionLevel() >= FEATURE_LEVEL;
    boolean served =
        NEEDED.entrySet().stream()
            .allMatch(needed -> {
              var offered = response.apiKeys().find(needed.getKey().id);
              return offered != null && offered.maxVersion() >= needed.getValue();
            });
    return finalized && served ? V2 : V1;
  }

  /** The highest version at which a request of the transaction may be sent. */
  short highestVersion(ApiKeys api) {
    Integer second = NEEDED.get(api);
    return this == V1 && second != null ? (short) (second - 1) : api.latestVersion(false);
  }
}
