package dev.ritsem.broker.server.handler.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.config.BrokerConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.broker.server.handler.config.ConfigChanges.Change;
import dev.ritsem.broker.server.handler.config.ConfigChanges.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;

/** The handlers of both APIs that change configs. Their versions differ in the encoding alone. */
public final class AlterConfigsHandlers {
  /** By their numbers on the wire. */
  private static final List<OperationType> OPERATIONS =
      List.of(
          OperationType.SET, OperationType.DELETE, OperationType.APPEND, OperationType.SUBTRACT);

  private final ConfigChanges changes;
  private final ConfigChanges ofAnyBroker;

  /**
   * @param checks throw a WireException if this broker cannot apply a change of its settings
   */
  public AlterConfigsHandlers(
      BrokerId self,
      Controller controller,
      Supplier<ClusterImage> images,
      Consumer<BrokerConfigAlteration> checks) {
    this.changes =
        new ConfigChanges(self, controller, images, checks, /* isControllerListener= */ false);
    this.ofAnyBroker =
        new ConfigChanges(self, controller, images, checks, /* isControllerListener= */ true);
  }

  /** Changes single configs (KIP-339). Versions 0 and 1. */
  public RequestHandler<IncrementalAlterConfigsRequestData> incremental() {
    return handler(changes);
  }

  /** The same at the controller listener, which changes any broker (KIP-919). */
  public RequestHandler<IncrementalAlterConfigsRequestData> incrementalOfAnyBroker() {
    return handler(ofAnyBroker);
  }

  private static RequestHandler<IncrementalAlterConfigsRequestData> handler(ConfigChanges changes) {
    return (request, context, reply) -> {
      List<Change> requested =
          request.resources().stream().map(AlterConfigsHandlers::change).toList();
      ResponseSender.sendLazilyWhenDone(
          changes.alter(requested, request.validateOnly(), context.access()),
          AlterConfigsHandlers::incremental,
          refusal -> incremental(ConfigChanges.refuseAll(requested, refusal)),
          reply);
    };
  }

  private static Change change(IncrementalAlterConfigsRequestData.AlterConfigsResource resource) {
    List<ConfigOperation> operations = new ArrayList<>();
    Refusal refusal = null;
    for (var config : resource.configs()) {
      int code = config.configOperation();
      boolean isKnown = code >= 0 && code < OPERATIONS.size();
      if (!isKnown) {
        refusal = new Refusal(ErrorCode.INVALID_REQUEST, "Unknown config operation type " + code);
      }
      OperationType type = isKnown ? OPERATIONS.get(code) : OperationType.SET;
      operations.add(new ConfigOperation(config.name(), type, config.value()));
    }
    return new Change(resource.resourceType(), resource.resourceName(), operations, false, refusal);
  }

  private static IncrementalAlterConfigsResponseData incremental(List<Outcome> outcomes) {
    var response = new IncrementalAlterConfigsResponseData();
    for (Outcome outcome : outcomes) {
      response
          .responses()
          .add(
              new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                  .setResourceType(outcome.change().type())
                  .setResourceName(outcome.change().name())
                  .setErrorCode(outcome.error().code())
                  .setErrorMessage(outcome.message()));
    }
    return response;
  }

  /**
   * Replaces all configs of a resource: those that are not named return to the broker's value. The
   * other API supersedes it, but some tools still use it. Versions 0 to 2.
   */
  public RequestHandler<AlterConfigsRequestData> replacing() {
    return (request, context, reply) -> {
      List<Change> requested =
          request.resources().stream().map(AlterConfigsHandlers::change).toList();
      ResponseSender.sendLazilyWhenDone(
          changes.alter(requested, request.validateOnly(), context.access()),
          AlterConfigsHandlers::replacing,
          refusal -> replacing(ConfigChanges.refuseAll(requested, refusal)),
          reply);
    };
  }

  private static Change change(AlterConfigsRequestData.AlterConfigsResource resource) {
    List<ConfigOperation> operations =
        resource.configs().stream()
            .map(config -> new ConfigOperation(config.name(), OperationType.SET, config.value()))
            .toList();
    return new Change(resource.resourceType(), resource.resourceName(), operations, true, null);
  }

  private static AlterConfigsResponseData replacing(List<Outcome> outcomes) {
    var response = new AlterConfigsResponseData();
    for (Outcome outcome : outcomes) {
      response
          .responses()
          .add(
              new AlterConfigsResponseData.AlterConfigsResourceResponse()
                  .setResourceType(outcome.change().type())
                  .setResourceName(outcome.change().name())
                  .setErrorCode(outcome.error().code())
                  .setErrorMessage(outcome.message()));
    }
    return response;
  }
}
