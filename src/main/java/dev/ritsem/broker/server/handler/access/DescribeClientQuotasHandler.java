package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.quota.ClientQuota;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaEntities;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.jspecify.annotations.Nullable;

/** Lists the client quotas that match a filter (KIP-546). Versions 0 and 1. */
public final class DescribeClientQuotasHandler
    implements RequestHandler<DescribeClientQuotasRequestData> {
  private final ImagePublisher images;

  public DescribeClientQuotasHandler(ImagePublisher images) {
    this.images = images;
  }

  @Override
  public void handle(DescribeClientQuotasRequestData request, RequestContext context, Reply reply) {
    if (!context.access().allowsOnCluster(AclOperation.DESCRIBE_CONFIGS)) {
      throw new WireException(
          ErrorCode.CLUSTER_AUTHORIZATION_FAILED, Errors.CLUSTER_AUTHORIZATION_FAILED.message());
    }
    reply.send(new DescribeClientQuotasResponseData().setEntries(quotas(request)));
  }

  private List<EntryData> quotas(DescribeClientQuotasRequestData request) {
    Map<String, ComponentData> filter = filter(request.components());
    return ClientQuotasImage.of(images.current()).all().stream()
        .filter(quota -> matches(filter, request.strict(), quota))
        .map(DescribeClientQuotasHandler::entry)
        .toList();
  }

  private static Map<String, ComponentData> filter(List<ComponentData> components) {
    Map<String, ComponentData> filter = new HashMap<>();
    for (ComponentData component : components) {
      String type = component.entityType();
      if (type.isEmpty()) {
        throw WireException.invalidRequest("Invalid empty entity type.");
      } else if (filter.put(type, component) != null) {
        throw WireException.invalidRequest(
            "Entity type " + type + " cannot appear more than once in the filter.");
      } else if (!ClientQuotaEntity.isValidEntityType(type)) {
        throw new WireException(ErrorCode.UNSUPPORTED_VERSION, "Unsupported entity type " + type);
      }
      check(component);
    }
    if (filter.containsKey(ClientQuotaEntity.IP) && filter.size() > 1) {
      throw WireException.invalidRequest(
          "Invalid entity filter component combination. IP filter component should not be used"
              + " with user or clientId filter component.");
    }
    return filter;
  }

  private static void check(ComponentData component) {
    boolean named = component.match() != null;
    switch (component.matchType()) {
      case DescribeClientQuotasRequest.MATCH_TYPE_EXACT -> {
        if (!named) {
          throw WireException.invalidRequest(
              "Request specified MATCH_TYPE_EXACT, but set match string to null.");
        }
      }
      case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT,
          DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED -> {
        if (named) {
          throw WireException.invalidRequest(
              "Request specified %s, but also specified a match string."
                  .formatted(
                      component.matchType() == DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT
                          ? "MATCH_TYPE_DEFAULT"
                          : "MATCH_TYPE_SPECIFIED"));
        }
      }
      default -> throw WireException.invalidRequest("Unknown match type " + component.matchType());
    }
  }

  /** Strictly, an entity has the types of the filter and no others, so no filter matches none. */
  private static boolean matches(
      Map<String, ComponentData> filter, boolean strict, ClientQuota quota) {
    Map<String, @Nullable String> names = QuotaEntities.names(quota.entity());
    return (!strict || names.size() == filter.size())
        && filter.values().stream().allMatch(component -> matches(component, names));
  }

  private static boolean matches(ComponentData component, Map<String, @Nullable String> names) {
    String name = names.get(component.entityType());
    return switch (component.matchType()) {
      case DescribeClientQuotasRequest.MATCH_TYPE_EXACT -> component.match().equals(name);
      case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT ->
          name == null && names.containsKey(component.entityType());
      default -> names.containsKey(component.entityType());
    };
  }

  private static EntryData entry(ClientQuota quota) {
    EntryData entry = new EntryData();
    QuotaEntities.names(quota.entity())
        .forEach((type, name) ->
            entry.entity().add(new EntityData().setEntityType(type).setEntityName(name)));
    quota
        .values()
        .forEach((key, value) -> entry.values().add(new ValueData().setKey(key).setValue(value)));
    return entry;
  }
}
