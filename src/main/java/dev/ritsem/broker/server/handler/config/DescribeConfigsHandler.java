package dev.ritsem.broker.server.handler.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.config.GroupConfigsImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicNames;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ConfigDescriptions;
import dev.ritsem.broker.server.handler.ConfigDescriptions.Described;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.jspecify.annotations.Nullable;

/**
 * Describes the configs of topics, of groups and of this broker, all or those that are named.
 * Versions 1 to 4: synonyms on request (KIP-226), from 3 on types and, on request, documentation
 * (KIP-569).
 */
public final class DescribeConfigsHandler implements RequestHandler<DescribeConfigsRequestData> {
  /**
   * Each resource turns a few bytes of request into kilobytes of response. Tools ask for all topics
   * in one request.
   */
  static final int RESOURCES_MAX = 20_000;

  /** Resources that are named again. The configs of this broker take 100 KB for each. */
  static final int REPEATS_MAX = 100;

  /** The lengths and flags of an encoded entry or synonym. */
  private static final int ENTRY_BYTES = 12;

  private final BrokerId self;
  private final ImagePublisher images;
  private final ConfigDescriptions descriptions;

  public DescribeConfigsHandler(
      BrokerId self, ImagePublisher images, ConfigDescriptions descriptions) {
    this.self = self;
    this.images = images;
    this.descriptions = descriptions;
  }

  @Override
  public void handle(DescribeConfigsRequestData request, RequestContext context, Reply reply) {
    List<DescribeConfigsResult> results = new ArrayList<>();
    SharedEntries ofTopics = new SharedEntries(descriptions::topic, request);
    SharedEntries ofGroups = new SharedEntries(descriptions::group, request);
    Set<String> named = new HashSet<>();
    int repeats = 0;
    for (DescribeConfigsResource resource : request.resources()) {
      repeats += named.add(identity(resource)) ? 0 : 1;
      results.add(
          repeats > REPEATS_MAX
              ? refused(resource, tooMany("repeated resources", REPEATS_MAX))
              : describe(resource, request, context.access(), ofTopics, ofGroups));
    }
    // Shared entries take their room only when they are encoded.
    reply.hold(
        results.stream()
            .flatMap(result -> result.configs().stream())
            .mapToLong(DescribeConfigsHandler::encodedBytes)
            .sum());
    reply.send(new DescribeConfigsResponseData().setResults(results));
  }

  private static long encodedBytes(DescribeConfigsResourceResult entry) {
    long bytes =
        ENTRY_BYTES + length(entry.name()) + length(entry.value()) + length(entry.documentation());
    for (DescribeConfigsSynonym synonym : entry.synonyms()) {
      bytes += ENTRY_BYTES + length(synonym.name()) + length(synonym.value());
    }
    return bytes;
  }

  private static long length(@Nullable String text) {
    return text == null ? 0 : text.length();
  }

  /** The entries of the topics or groups in one request. Tools ask for all, and most are equal. */
  private static final class SharedEntries {
    /** Bounds the search, because a client can choose overrides with equal hashes. */
    private static final int REMEMBERED_MAX = 100;

    private final Function<Map<String, String>, List<Described>> describe;
    private final DescribeConfigsRequestData request;
    private final Map<Described, DescribeConfigsResourceResult> defaults = new HashMap<>();
    private final Map<Map<String, String>, List<DescribeConfigsResourceResult>> byOverrides =
        new HashMap<>();

    /** Never forgets, because each description copies the values, which may be large. */
    private final Map<String, List<DescribeConfigsResourceResult>> byName = new HashMap<>();

    SharedEntries(
        Function<Map<String, String>, List<Described>> describe,
        DescribeConfigsRequestData request) {
      this.describe = describe;
      this.request = request;
    }

    List<DescribeConfigsResourceResult> of(String name, Map<String, String> overrides) {
      return byName.computeIfAbsent(name, first -> of(overrides));
    }

    private List<DescribeConfigsResourceResult> of(Map<String, String> overrides) {
      if (defaults.isEmpty()) {
        describe.apply(Map.of()).forEach(config -> defaults.put(config, entry(config, request)));
      }
      if (byOverrides.size() > REMEMBERED_MAX) {
        byOverrides.clear();
      }
      return byOverrides.computeIfAbsent(
          overrides, first -> describe.apply(overrides).stream().map(this::shared).toList());
    }

    private DescribeConfigsResourceResult shared(Described config) {
      return Objects.requireNonNullElseGet(defaults.get(config), () -> entry(config, request));
    }
  }

  private DescribeConfigsResult describe(
      DescribeConfigsResource resource,
      DescribeConfigsRequestData request,
      RequestAccess access,
      SharedEntries ofTopics,
      SharedEntries ofGroups) {
    DescribeConfigsResult result =
        new DescribeConfigsResult()
            .setResourceType(resource.resourceType())
            .setResourceName(resource.resourceName());
    try {
      ConfigPermissions.require(
          access, AclOperation.DESCRIBE_CONFIGS, resource.resourceType(), resource.resourceName());
      List<String> keys = resource.configurationKeys();
      Set<String> wanted = keys == null ? Set.of() : new HashSet<>(keys);
      requireFew(request);
      String name = resource.resourceName();
      List<DescribeConfigsResourceResult> all =
          switch (ConfigResource.Type.forId(resource.resourceType())) {
            case TOPIC -> ofTopics.of(name, topic(name).configs());
            case GROUP -> ofGroups.of(name, groupOverrides(name));
            default -> configs(resource).stream().map(config -> entry(config, request)).toList();
          };
      return result.setConfigs(
          wanted.isEmpty()
              ? all
              : all.stream().filter(entry -> wanted.contains(entry.name())).toList());
    } catch (WireException refused) {
      return refused(resource, refused);
    }
  }

  /** This broker's number can be written in many ways, and it describes no other broker. */
  private static String identity(DescribeConfigsResource resource) {
    byte type = resource.resourceType();
    return type == ConfigResource.Type.BROKER.id() || type == ConfigResource.Type.BROKER_LOGGER.id()
        ? Byte.toString(type)
        : type + ":" + resource.resourceName();
  }

  private static DescribeConfigsResult refused(
      DescribeConfigsResource resource, WireException refusal) {
    return new DescribeConfigsResult()
        .setResourceType(resource.resourceType())
        .setResourceName(resource.resourceName())
        .setErrorCode(refusal.error().code())
        .setErrorMessage(refusal.getMessage())
        .setConfigs(List.of());
  }

  private static void requireFew(DescribeConfigsRequestData request) {
    if (request.resources().size() > RESOURCES_MAX) {
      throw tooMany("resources", RESOURCES_MAX);
    }
  }

  private static WireException tooMany(String things, int most) {
    return new WireException(
        ErrorCode.POLICY_VIOLATION, "More than %s %s in one request.".formatted(most, things));
  }

  private List<Described> configs(DescribeConfigsResource resource) {
    ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
    return switch (type) {
      case BROKER -> broker(resource.resourceName());
      case BROKER_LOGGER -> loggers(resource.resourceName());
      case CLIENT_METRICS -> clientMetrics(resource.resourceName());
      default ->
          throw new WireException(ErrorCode.INVALID_REQUEST, "Unsupported resource type: " + type);
    };
  }

  private TopicImage topic(String name) {
    TopicNames.validate(name);
    TopicImage topic = TopicsImage.of(images.current()).find(name);
    if (topic == null) {
      throw new WireException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic-partition.");
    }
    return topic;
  }

  /** An empty name selects the dynamic defaults of all brokers. */
  private List<Described> broker(String name) {
    if (name.isEmpty()) {
      return descriptions.ofAllBrokers();
    }
    requireSelf(name, "expected %s or empty string, but received %s");
    return descriptions.broker();
  }

  private List<Described> loggers(String name) {
    if (name.isEmpty()) {
      throw WireException.invalidRequest("Broker id must not be empty");
    }
    requireSelf(name, "expected %s but received %s");
    return BrokerLoggers.describe();
  }

  /** A group need not exist to have configs. */
  private Map<String, String> groupOverrides(String name) {
    if (name.isEmpty()) {
      throw new WireException(ErrorCode.INVALID_REQUEST, "Group name must not be empty");
    }
    return GroupConfigsImage.of(images.current()).configs(name);
  }

  private List<Described> clientMetrics(String name) {
    if (name.isEmpty()) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST, "Client metrics subscription name must not be empty");
    }
    return ConfigDescriptions.clientMetrics(ClientMetricsImage.of(images.current()).configs(name));
  }

  private void requireSelf(String name, String fault) {
    int id;
    try {
      id = Integer.parseInt(name);
    } catch (NumberFormatException e) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST, "Broker id must be an integer, but it is: " + name);
    }
    if (id != self.value()) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST, "Unexpected broker id, " + fault.formatted(self, name));
    }
  }

  private static DescribeConfigsResourceResult entry(
      Described config, DescribeConfigsRequestData request) {
    DescribeConfigsResourceResult entry =
        new DescribeConfigsResourceResult()
            .setName(config.name())
            .setValue(config.value())
            .setReadOnly(config.readOnly())
            .setConfigSource(config.source().id())
            .setIsSensitive(config.sensitive())
            .setConfigType(config.type().id())
            .setDocumentation(request.includeDocumentation() ? config.documentation() : null);
    if (request.includeSynonyms()) {
      entry.setSynonyms(
          config.synonyms().stream()
              .map(synonym ->
                  new DescribeConfigsSynonym()
                      .setName(synonym.name())
                      .setValue(synonym.value())
                      .setSource(synonym.source().id()))
              .toList());
    }
    return entry;
  }
}
