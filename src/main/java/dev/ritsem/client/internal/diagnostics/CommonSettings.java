package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.wire.protocol.WireConfigSource;
import dev.ritsem.wire.routing.ConfigRequests;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * What a node was started with, as far as all nodes should have the same: replication, retention
 * and tiered storage. What was changed at run time is not among it, because the metadata have it.
 *
 * @param values by name
 * @param secrets the names of those whose values a node does not show
 */
public record CommonSettings(Map<String, String> values, Set<String> secrets) {
  private static final List<String> TIER_PREFIXES = List.of("ritsem.tier", "remote.log.");

  /** Reads those of a node that runs. The stage fails without the DescribeConfigs permission. */
  static CompletionStage<CommonSettings> read(ClusterReader cluster, int node) {

    return cluster
        .askOne(
            node,
            ApiKeys.DESCRIBE_CONFIGS,
            ConfigRequests.describe(
                    ConfigResource.Type.BROKER, List.of(Integer.toString(node)), null)
                .setIncludeSynonyms(true),
            DescribeConfigsResponseData.class)
        .thenApply(response -> of(response.results().get(0)));
  }

  private static CommonSettings of(DescribeConfigsResult result) {
    ClusterReader.throwIfFailed(result.errorCode(), result.errorMessage());
    Map<String, String> values = new TreeMap<>();
    Set<String> secrets = new TreeSet<>();
    for (DescribeConfigsResourceResult setting : result.configs()) {
      for (DescribeConfigsSynonym given : setting.synonyms()) {
        if (isCommon(setting.name())
            && given.source() == WireConfigSource.STATIC_BROKER_CONFIG.id()) {
          if (given.value() == null) {
            secrets.add(given.name());
          } else {
            values.put(given.name(), given.value());
          }
        }
      }
    }
    return new CommonSettings(values, secrets);
  }

  private static boolean isCommon(String name) {
    return ClusterChecks.SHARED.contains(name) || TIER_PREFIXES.stream().anyMatch(name::startsWith);
  }
}
