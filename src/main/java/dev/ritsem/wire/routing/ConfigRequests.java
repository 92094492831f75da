package dev.ritsem.wire.routing;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.jspecify.annotations.Nullable;

/** The requests that read and change the configs of topics, brokers and groups. */
public final class ConfigRequests {
  /** More than a broker has. */
  private static final int CONFIGS_MAX = 500;

  private ConfigRequests() {}

  /**
   * Checks the number of configs of one resource before they are added to a keyed collection of
   * Kafka. That takes a time with the third power of the number of names with equal hashes.
   *
   * @throws InvalidRequestException if there are too many
   */
  public static void requireFew(int configs) {
    if (configs > CONFIGS_MAX) {
      throw new InvalidRequestException(
          "a request can set at most %s configs, not %s".formatted(CONFIGS_MAX, configs));
    }
  }

  /**
   * Describes resources.
   *
   * @param names of the wanted configs; null for all
   */
  public static DescribeConfigsRequestData describe(
      ConfigResource.Type type, Collection<String> resources, @Nullable List<String> names) {
    return new DescribeConfigsRequestData()
        .setResources(
            resources.stream()
                .map(resource ->
                    new DescribeConfigsResource()
                        .setResourceType(type.id())
                        .setResourceName(resource)
                        .setConfigurationKeys(names))
                .toList());
  }

  /** Changes single configs of resources (KIP-339). */
  public static IncrementalAlterConfigsRequestData alter(
      Map<ConfigResource, ? extends Collection<AlterConfigOp>> changes) {
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    // Growing is slow for thousands of similar names.
    request.resources().clear(changes.size() + 1);
    changes.forEach((resource, operations) -> {
      requireFew(operations.size());
      AlterConfigsResource changed =
          new AlterConfigsResource()
              .setResourceType(resource.type().id())
              .setResourceName(resource.name());
      for (AlterConfigOp operation : operations) {
        changed
            .configs()
            .add(
                new AlterableConfig()
                    .setName(operation.configEntry().name())
                    .setValue(operation.configEntry().value())
                    .setConfigOperation(operation.opType().id()));
      }
      request.resources().add(changed);
    });
    return request;
  }

  /** Sets a config, or deletes it if the value is null. */
  public static AlterConfigOp setOrDelete(String name, @Nullable String value) {
    return new AlterConfigOp(
        new ConfigEntry(name, value),
        value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
  }

  /** Throws the error of the first resource that was not changed. */
  public static void check(IncrementalAlterConfigsResponseData response) {
    response
        .responses()
        .forEach(one ->
            ClusterClient.throwIfFailed(one.errorCode(), one.resourceName(), one.errorMessage()));
  }
}
