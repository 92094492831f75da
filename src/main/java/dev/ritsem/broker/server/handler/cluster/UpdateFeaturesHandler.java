package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.feature.FeatureRequest.Direction;
import dev.ritsem.broker.metadata.feature.FeatureRequest.FeatureUpdate;
import dev.ritsem.broker.metadata.feature.FeatureRequest.UpdateFeatures;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.wire.protocol.KeyedCollections;
import java.util.List;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData.UpdatableFeatureResult;
import org.apache.kafka.common.message.UpdateFeaturesResponseData.UpdatableFeatureResultCollection;
import org.jspecify.annotations.Nullable;

/**
 * Finalises features at other levels (KIP-584). Versions 0 to 2: from 1 on with a type of upgrade
 * and dry runs, from 2 on without a result per feature.
 */
public final class UpdateFeaturesHandler implements RequestHandler<UpdateFeaturesRequestData> {
  private static final short FIRST_VERSION_WITH_TYPES = 1;
  private static final short FIRST_VERSION_WITHOUT_RESULTS = 2;

  private final Controller controller;

  public UpdateFeaturesHandler(Controller controller) {
    this.controller = controller;
  }

  @Override
  public void handle(UpdateFeaturesRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.ALTER);
    List<FeatureUpdate> updates =
        request.featureUpdates().stream()
            .map(update ->
                new FeatureUpdate(
                    update.feature(),
                    update.maxVersionLevel(),
                    direction(update, context.version())))
            .toList();
    ResponseSender.sendLazilyWhenDone(
        context
            .access()
            .asClientOf(controller)
            .ask(new UpdateFeatures(updates, request.validateOnly())),
        changed -> done(updates, context.version()),
        UpdateFeaturesHandler::refused,
        reply);
  }

  private static @Nullable Direction direction(FeatureUpdateKey update, short version) {
    if (version < FIRST_VERSION_WITH_TYPES) {
      return update.allowDowngrade() ? Direction.DOWNGRADE : Direction.UPGRADE;
    }
    return switch (UpgradeType.fromCode(update.upgradeType())) {
      case UPGRADE -> Direction.UPGRADE;
      case SAFE_DOWNGRADE, UNSAFE_DOWNGRADE -> Direction.DOWNGRADE;
      case UNKNOWN -> null;
    };
  }

  private static UpdateFeaturesResponseData done(List<FeatureUpdate> updates, short version) {
    UpdateFeaturesResponseData response = new UpdateFeaturesResponseData();
    if (version < FIRST_VERSION_WITHOUT_RESULTS) {
      response.setResults(
          KeyedCollections.of(
              updates.stream()
                  .map(update -> new UpdatableFeatureResult().setFeature(update.feature()))
                  .toList(),
              UpdatableFeatureResultCollection::new));
    }
    return response;
  }

  private static UpdateFeaturesResponseData refused(Refusal refusal) {
    return new UpdateFeaturesResponseData()
        .setErrorCode(refusal.code())
        .setErrorMessage(
            "The update failed for all features since the following feature had an error: "
                + refusal.message());
  }
}
