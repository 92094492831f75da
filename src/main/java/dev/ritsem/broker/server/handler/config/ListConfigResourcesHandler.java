package dev.ritsem.broker.server.handler.config;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.config.GroupConfigsImage;
import dev.ritsem.broker.metadata.config.GroupConfigsImage.ConfigsOfGroup;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsImage;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsSubscription;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;

/**
 * Lists resources with configs: topics, brokers, and groups that have some. Version 0 requests the
 * subscriptions of client metrics; version 1 any types, or all (KIP-1142).
 */
public final class ListConfigResourcesHandler
    implements RequestHandler<ListConfigResourcesRequestData> {
  private static final short FIRST_VERSION_WITH_TYPES = 1;

  private static final Set<ConfigResource.Type> SUPPORTED =
      EnumSet.complementOf(EnumSet.of(ConfigResource.Type.UNKNOWN));

  private final ImagePublisher images;

  public ListConfigResourcesHandler(ImagePublisher images) {
    this.images = images;
  }

  @Override
  public void handle(ListConfigResourcesRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
    Set<ConfigResource.Type> wanted = wanted(request, context.version());
    if (!SUPPORTED.containsAll(wanted)) {
      reply.send(
          new ListConfigResourcesResponseData().setErrorCode(ErrorCode.UNSUPPORTED_VERSION.code()));
      return;
    }
    ClusterImage image = images.current();
    List<ListConfigResourcesResponseData.ConfigResource> resources = new ArrayList<>();
    for (ConfigResource.Type type : wanted) {
      names(type, image)
          .forEach(name ->
              resources.add(
                  new ListConfigResourcesResponseData.ConfigResource()
                      .setResourceName(name)
                      .setResourceType(type.id())));
    }
    reply.send(new ListConfigResourcesResponseData().setConfigResources(resources));
  }

  private static Set<ConfigResource.Type> wanted(
      ListConfigResourcesRequestData request, short version) {
    if (version < FIRST_VERSION_WITH_TYPES) {
      return EnumSet.of(ConfigResource.Type.CLIENT_METRICS);
    }
    if (request.resourceTypes().isEmpty()) {
      return SUPPORTED;
    }
    Set<ConfigResource.Type> wanted = EnumSet.noneOf(ConfigResource.Type.class);
    request.resourceTypes().forEach(id -> wanted.add(ConfigResource.Type.forId(id)));
    return wanted;
  }

  private static Stream<String> names(ConfigResource.Type type, ClusterImage image) {
    return switch (type) {
      case TOPIC -> TopicsImage.of(image).all().stream().map(TopicImage::name);
      case BROKER, BROKER_LOGGER ->
          BrokersImage.of(image).active().stream().map(broker -> String.valueOf(broker.id()));
      case GROUP -> GroupConfigsImage.of(image).all().stream().map(ConfigsOfGroup::group);
      case CLIENT_METRICS ->
          ClientMetricsImage.of(image).all().stream().map(ClientMetricsSubscription::name);
      case UNKNOWN -> Stream.empty();
    };
  }
}
