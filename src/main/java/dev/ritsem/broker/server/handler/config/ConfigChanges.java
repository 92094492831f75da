package dev.ritsem.broker.server.handler.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.metadata.config.BrokerConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigRequest.AlterBrokerConfigs;
import dev.ritsem.broker.metadata.config.ConfigRequest.AlterGroupConfigs;
import dev.ritsem.broker.metadata.config.CordonedLogDirs;
import dev.ritsem.broker.metadata.config.GroupConfigAlteration;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsRequest.AlterClientMetrics;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.delivery.DelayedDelivery;
import dev.ritsem.broker.server.handler.Refusal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * Changes the configs of resources of any type: those of topics with one request to the controller,
 * those of brokers, groups and client metrics with others. Used by both APIs for it.
 */
final class ConfigChanges {
  private final BrokerId self;
  private final Controller controller;
  private final Supplier<ClusterImage> images;
  private final Consumer<BrokerConfigAlteration> checks;
  private final boolean isControllerListener;

  /**
   * @param checks throw a WireException if this broker cannot apply a change of its settings
   * @param isControllerListener whether clients may change any broker here, also one that is down
   */
  ConfigChanges(
      BrokerId self,
      Controller controller,
      Supplier<ClusterImage> images,
      Consumer<BrokerConfigAlteration> checks,
      boolean isControllerListener) {
    this.isControllerListener = isControllerListener;
    this.self = self;
    this.controller = controller;
    this.images = images;
    this.checks = checks;
  }

  /**
   * A resource and its changes.
   *
   * @param type a number that a client gave: perhaps of no kind of resource
   * @param replaceAll whether what the operations do not name goes back to the broker's value
   * @param refusal why it is refused if nothing else is wrong, or null
   */
  record Change(
      byte type,
      String name,
      List<ConfigOperation> operations,
      boolean replaceAll,
      @Nullable Refusal refusal) {}

  /** The result for the resource at the same place in the request. */
  record Outcome(Change change, ErrorCode error, @Nullable String message) {
    static Outcome refused(Change change, Refusal refusal) {
      return new Outcome(change, refusal.error(), refusal.message());
    }
  }

  /** One outcome per change, in their order; fails if the controller refuses the whole request. */
  CompletionStage<List<Outcome>> alter(
      List<Change> changes, boolean validateOnly, RequestAccess access) {
    // By identity, because a client can choose changes with equal hashes.
    IdentityHashMap<Change, Outcome> outcomes = new IdentityHashMap<>();
    Map<ConfigResource.Type, List<Change>> open = new EnumMap<>(ConfigResource.Type.class);
    for (Change change : changes) {
      Outcome known = known(change, validateOnly, access);
      if (known == null) {
        open.computeIfAbsent(kind(change), kind -> new ArrayList<>()).add(change);
      } else {
        outcomes.put(change, known);
      }
    }
    Controller requested = access.asClientOf(controller);
    CompletionStage<IdentityHashMap<Change, Outcome>> all =
        CompletableFuture.completedFuture(outcomes);
    for (Map.Entry<ConfigResource.Type, List<Change>> some : open.entrySet()) {
      all =
          all.thenCombine(
              ask(requested, some.getKey(), some.getValue(), validateOnly),
              (known, more) -> {
                more.forEach(outcome -> known.put(outcome.change(), outcome));
                return known;
              });
    }
    return all.thenApply(
        known -> changes.stream().map(one -> Objects.requireNonNull(known.get(one))).toList());
  }

  /** Asks the controller to change resources of one kind. */
  private static CompletionStage<List<Outcome>> ask(
      Controller controller, ConfigResource.Type kind, List<Change> changes, boolean validateOnly) {
    return switch (kind) {
      case BROKER ->
          outcomes(
              changes,
              controller.ask(
                  new AlterBrokerConfigs(
                      changes.stream().map(ConfigChanges::ofBroker).toList(), validateOnly)),
              (change, result) -> new Outcome(change, result.error(), result.message()));
      case GROUP ->
          outcomes(
              changes,
              controller.ask(
                  new AlterGroupConfigs(
                      changes.stream()
                          .map(one ->
                              new GroupConfigAlteration(
                                  one.name(), one.operations(), one.replaceAll()))
                          .toList(),
                      validateOnly)),
              (change, result) -> new Outcome(change, result.error(), result.message()));
      case CLIENT_METRICS -> alterClientMetrics(controller, changes, validateOnly);
      default ->
          outcomes(
              changes,
              controller.ask(
                  new AlterTopicConfigs(
                      changes.stream()
                          .map(one ->
                              new ConfigAlteration(one.name(), one.operations(), one.replaceAll()))
                          .toList(),
                      validateOnly)),
              (change, result) -> new Outcome(change, result.error(), result.message()));
    };
  }

  /** The results are in the order of the changes. */
  private static <R> CompletionStage<List<Outcome>> outcomes(
      List<Change> changes,
      CompletionStage<List<R>> results,
      BiFunction<Change, R, Outcome> outcome) {
    return results.thenApply(all ->
        IntStream.range(0, changes.size())
            .mapToObj(place -> outcome.apply(changes.get(place), all.get(place)))
            .toList());
  }

  /** Applies the changes one after the other, because a request rarely has many. */
  private static CompletionStage<List<Outcome>> alterClientMetrics(
      Controller controller, List<Change> changes, boolean validateOnly) {
    CompletionStage<List<Outcome>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (Change change : changes) {
      all =
          all.thenCompose(outcomes ->
              controller
                  .ask(
                      new AlterClientMetrics(
                          change.name(), change.operations(), change.replaceAll(), validateOnly))
                  .handle((configs, failure) -> {
                    outcomes.add(outcome(change, failure));
                    return outcomes;
                  }));
    }
    return all;
  }

  private static Outcome outcome(Change change, @Nullable Throwable failure) {
    if (failure == null) {
      return new Outcome(change, ErrorCode.NONE, null);
    }
    if (CompletionCause.of(failure) instanceof WireException refusal) {
      return new Outcome(change, refusal.error(), refusal.getMessage());
    }
    throw new CompletionException(failure);
  }

  static List<Outcome> refuseAll(List<Change> changes, Refusal refusal) {
    return changes.stream().map(change -> Outcome.refused(change, refusal)).toList();
  }

  /** What needs no controller: refusals, and the log levels of this process. Null for others. */
  private @Nullable Outcome known(Change change, boolean validateOnly, RequestAccess access) {
    try {
      ConfigOperation.check(change.operations());
      ConfigPermissions.require(access, AclOperation.ALTER_CONFIGS, change.type(), change.name());
      checkKind(change);
      if (kind(change) == ConfigResource.Type.TOPIC) {
        change
            .operations()
            .forEach(
                one -> DelayedDelivery.checkConfig(access, change.name(), one.key(), one.value()));
      }
      if (change.refusal() != null) {
        return Outcome.refused(change, change.refusal());
      }
      if (kind(change) == ConfigResource.Type.BROKER_LOGGER) {
        BrokerLoggers.alter(change.operations(), validateOnly);
        return new Outcome(change, ErrorCode.NONE, null);
      }
      if (kind(change) == ConfigResource.Type.BROKER && isControllerListener) {
        CordonedLogDirs.checkOnlyUncordons(images.get(), ofBroker(change));
      }
      if (kind(change) == ConfigResource.Type.BROKER && !isOfOtherBroker(change)) {
        checks.accept(ofBroker(change));
      }
      return null;
    } catch (WireException e) {
      return Outcome.refused(change, Refusal.of(e).brief());
    }
  }

  // The controller knows everything else about these.
  private void checkKind(Change change) {
    switch (kind(change)) {
      case TOPIC, GROUP, CLIENT_METRICS -> {}
      case BROKER -> {
        if (!change.name().isEmpty() && !isOfOtherBroker(change)) {
          requireSelf(change.name(), "Unexpected broker id, expected");
        }
      }
      case BROKER_LOGGER -> {
        if (change.replaceAll()) {
          throw unknownType(change);
        }
        requireSelf(change.name(), "Unexpected node id. Expected");
      }
      default -> throw unknownType(change);
    }
  }

  private boolean isOfOtherBroker(Change change) {
    return isControllerListener
        && change.name().matches("\\d{1,9}")
        && Integer.parseInt(change.name()) != self.value();
  }

  private static WireException unknownType(Change change) {
    return WireException.invalidRequest("Unknown resource type " + change.type());
  }

  private static ConfigResource.Type kind(Change change) {
    return ConfigResource.Type.forId(change.type());
  }

  /** An empty name means all brokers. */
  private static BrokerConfigAlteration ofBroker(Change change) {
    BrokerId broker =
        change.name().isEmpty() ? null : new BrokerId(Integer.parseInt(change.name()));
    return new BrokerConfigAlteration(broker, change.operations(), change.replaceAll());
  }

  // As in Kafka, clients send what concerns one broker to that broker.
  private void requireSelf(String name, String fault) {
    int id;
    try {
      id = Integer.parseInt(name);
    } catch (NumberFormatException e) {
      throw WireException.invalidRequest("Node id must be an integer, but it is: " + name);
    }
    if (id != self.value()) {
      throw WireException.invalidRequest("%s %s, but received %s".formatted(fault, self, name));
    }
  }
}
