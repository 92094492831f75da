package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import dev.ritsem.broker.metadata.feature.SupportedFeatures;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.security.SaslExchange;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.wire.protocol.ApiVersionTable;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Returns the APIs and versions that this node serves. Versions 0 to 5: from 3 on clients name
 * their software (KIP-511) and get supported and finalised features (KIP-584); from 5 on they may
 * name the broker that they expect (KIP-1242).
 *
 * <p>A feature is returned as finalised only if it is so in the cluster's image, because clients
 * use finalised features.
 */
public final class ApiVersionsHandler implements RequestHandler<ApiVersionsRequestData> {
  private static final short FIRST_VERSION_WITH_SOFTWARE = 3;
  private static final short FIRST_VERSION_WITH_LEVEL_ZERO = 4;
  private static final int ANY_NODE = -1;

  private final ApiVersionTable versions;
  private final ImagePublisher images;
  private final BrokerId self;

  /**
   * @param served the APIs that have a handler; this one need not be among them
   */
  public ApiVersionsHandler(Collection<ApiKeys> served, ImagePublisher images, BrokerId self) {
    Set<ApiKeys> all = EnumSet.of(ApiKeys.API_VERSIONS);
    all.addAll(served);
    this.versions = ApiVersionTable.of(all);
    this.images = images;
    this.self = self;
  }

  @Override
  public void handle(ApiVersionsRequestData request, RequestContext context, Reply reply) {
    ClusterImage image = images.current();
    SaslExchange sasl = context.connection().sasl();
    if (sasl != null && sasl.isAuthenticating()) {
      reply.send(failed(ErrorCode.ILLEGAL_SASL_STATE));
      reply.closeConnection("it sent ApiVersions during SASL authentication");
    } else if (context.versionUnsupported()) {
      reply.send(
          failed(ErrorCode.UNSUPPORTED_VERSION).setApiKeys(ownVersionsOnly(versions.advertised())));
    } else if ((context.version() >= FIRST_VERSION_WITH_SOFTWARE && !namesSoftware(request))
        || namesClusterOrBrokerAlone(request)) {
      reply.send(failed(ErrorCode.INVALID_REQUEST));
    } else if (meansAnother(request, image)) {
      reply.send(failed(ErrorCode.REBOOTSTRAP_REQUIRED));
    } else {
      context
          .connection()
          .software(
              new Connection.Software(
                  request.clientSoftwareName(), request.clientSoftwareVersion()));
      reply.send(answer(image, context.version()));
    }
  }

  private ApiVersionsResponseData answer(ClusterImage image, short version) {
    ApiVersionsResponseData response =
        new ApiVersionsResponseData()
            .setApiKeys(versions.advertised())
            .setFinalizedFeaturesEpoch(image.version());
    for (SupportedFeatures.Feature feature : SupportedFeatures.ALL) {
      // Clients before version 4 cannot read that a feature may be off (KAFKA-17011).
      if (feature.lowest() > 0 || version >= FIRST_VERSION_WITH_LEVEL_ZERO) {
        response
            .supportedFeatures()
            .add(
                new SupportedFeatureKey()
                    .setName(feature.name())
                    .setMinVersion(feature.lowest())
                    .setMaxVersion(feature.highest()));
      }
    }
    FeaturesImage.of(image).finalized().entrySet().stream()
        .filter(feature -> feature.getValue() > 0)
        .forEach(feature -> response.finalizedFeatures().add(finalized(feature)));
    return response;
  }

  private static FinalizedFeatureKey finalized(Map.Entry<String, Short> feature) {
    return new FinalizedFeatureKey()
        .setName(feature.getKey())
        .setMinVersionLevel(feature.getValue())
        .setMaxVersionLevel(feature.getValue());
  }

  /** The versions of ApiVersions itself, with which a client retries (KIP-511). */
  private static ApiVersionCollection ownVersionsOnly(ApiVersionCollection all) {
    ApiVersionCollection own = new ApiVersionCollection();
    own.add(all.find(ApiKeys.API_VERSIONS.id).duplicate());
    return own;
  }

  private static boolean namesSoftware(ApiVersionsRequestData request) {
    return isWellFormed(request.clientSoftwareName())
        && isWellFormed(request.clientSoftwareVersion());
  }

  /** Letters and digits of ASCII, with dots and hyphens between them. */
  private static boolean isWellFormed(String text) {
    int last = text.length() - 1;
    for (int i = 0; i <= last; i++) {
      char c = text.charAt(i);
      boolean isAlphanumeric =
          (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
      boolean isSeparator = (c == '.' || c == '-') && i > 0 && i < last;
      if (!isAlphanumeric && !isSeparator) {
        return false;
      }
    }
    return last >= 0;
  }

  /** A client names the cluster and the broker that it expects, or neither. */
  private static boolean namesClusterOrBrokerAlone(ApiVersionsRequestData request) {
    return (request.clusterId() == null) != (request.nodeId() == ANY_NODE);
  }

  private boolean meansAnother(ApiVersionsRequestData request, ClusterImage image) {
    boolean otherCluster =
        request.clusterId() != null
            && image.isFormatted()
            && !request.clusterId().equals(image.clusterId());
    return otherCluster || (request.nodeId() != ANY_NODE && request.nodeId() != self.value());
  }

  private static ApiVersionsResponseData failed(ErrorCode error) {
    return new ApiVersionsResponseData().setErrorCode(error.code());
  }
}
