package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.ClientHosts;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.quota.ClientQuotaRequest.AlterClientQuotas;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.QuotaEntities;
import dev.ritsem.broker.metadata.quota.QuotaKey;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData.EntryData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.jspecify.annotations.Nullable;

/**
 * Sets and removes client quotas (KIP-546, KIP-612). Versions 0 and 1. Each entity has its own
 * result.
 */
public final class AlterClientQuotasHandler
    implements RequestHandler<AlterClientQuotasRequestData> {
  private static final double FRACTION_MIN = 1e-6;

  private final Controller controller;
  private final FairExecutor threads;

  /**
   * @param threads where host names are looked up
   */
  public AlterClientQuotasHandler(Controller controller, FairExecutor threads) {
    this.controller = controller;
    this.threads = threads;
  }

  @Override
  public void handle(AlterClientQuotasRequestData request, RequestContext context, Reply reply) {
    AlterClientQuotasRequest decoded = new AlterClientQuotasRequest(request, context.version());
    if (!context.access().allowsOnCluster(AclOperation.ALTER_CONFIGS)) {
      reply.send(
          decoded.getErrorResponse(0, Errors.CLUSTER_AUTHORIZATION_FAILED.exception()).data());
      return;
    }
    List<ClientQuotaAlteration> alterations = decoded.entries();
    ResponseSender.sendLazilyWhenDone(
        CompletableFuture.supplyAsync(
                () -> check(alterations), threads.of(context.access().account()))
            .thenCompose(checked ->
                apply(checked, request.validateOnly(), context.access().asClientOf(controller))),
        results -> new AlterClientQuotasResponseData().setEntries(results),
        refusal ->
            new AlterClientQuotasResponseData()
                .setEntries(
                    alterations.stream()
                        .map(one -> result(one.entity(), refusal.code(), refusal.message()))
                        .toList()),
        reply);
  }

  private record Checked(List<ClientQuotasChanged> accepted, List<EntryData> results) {}

  private static CompletionStage<List<EntryData>> apply(
      Checked checked, boolean validateOnly, Controller controller) {
    return validateOnly || checked.accepted().isEmpty()
        ? CompletableFuture.completedFuture(checked.results())
        : controller
            .ask(new AlterClientQuotas(checked.accepted()))
            .thenApply(changed -> checked.results());
  }

  private static Checked check(List<ClientQuotaAlteration> alterations) {
    RequestLimits.checkText(alterations.stream().mapToLong(AlterClientQuotasHandler::textOf).sum());
    List<ClientQuotasChanged> accepted = new ArrayList<>();
    Map<String, EntryData> results = new LinkedHashMap<>();
    for (ClientQuotaAlteration alteration : alterations) {
      ClientQuotaEntity entity = alteration.entity();
      String key = keyOf(entity);
      try {
        if (results.containsKey(key)) {
          throw WireException.invalidRequest("Ignoring duplicate entity " + entity);
        }
        accepted.add(change(alteration));
        results.put(key, result(entity, ErrorCode.NONE.code(), null));
      } catch (WireException e) {
        results.put(key, result(entity, e.error().code(), e.getMessage()));
      }
    }
    return new Checked(accepted, List.copyOf(results.values()));
  }

  private static long textOf(ClientQuotaAlteration alteration) {
    Map<String, @Nullable String> names = alteration.entity().entries();
    return Stream.of(
            names.keySet().stream(),
            names.values().stream(),
            alteration.ops().stream().map(ClientQuotaAlteration.Op::key))
        .flatMap(texts -> texts)
        .filter(Objects::nonNull)
        .mapToLong(String::length)
        .sum();
  }

  /** Unlike entities, strings are found quickly in a hash table even if their hashes are equal. */
  private static String keyOf(ClientQuotaEntity entity) {
    return entity.entries().entrySet().stream()
        .map(part -> withLength(part.getKey()) + withLength(part.getValue()))
        .sorted()
        .collect(Collectors.joining());
  }

  private static String withLength(@Nullable String text) {
    return text == null ? "-" : text.length() + ":" + text;
  }

  private static EntryData result(ClientQuotaEntity entity, short error, @Nullable String message) {
    return new EntryData()
        .setErrorCode(error)
        .setErrorMessage(message)
        .setEntity(
            entity.entries().entrySet().stream()
                .map(part ->
                    new EntityData().setEntityType(part.getKey()).setEntityName(part.getValue()))
                .toList());
  }

  private static ClientQuotasChanged change(ClientQuotaAlteration alteration) {
    ClientQuotaEntity entity = alteration.entity();
    Set<String> keys = new HashSet<>();
    for (ClientQuotaAlteration.Op op : alteration.ops()) {
      if (!keys.add(op.key())) {
        throw WireException.invalidRequest(
            "Duplicate quota key %s not updating quota for this entity %s"
                .formatted(op.key(), entity));
      }
    }
    checkEntity(entity.entries());
    Map<String, Double> set = new HashMap<>();
    List<String> removed = new ArrayList<>();
    for (ClientQuotaAlteration.Op op : alteration.ops()) {
      Double value = op.value();
      if (value == null) {
        removed.add(op.key());
      } else {
        checkValue(op.key(), value, entity.entries().containsKey(ClientQuotaEntity.IP));
        set.put(op.key(), value);
      }
    }
    return new ClientQuotasChanged(QuotaEntities.of(entity.entries()), set, removed);
  }

  private static void checkEntity(Map<String, @Nullable String> names) {
    if (names.isEmpty()) {
      throw WireException.invalidRequest("Invalid empty client quota entity");
    }
    names.forEach((type, name) -> {
      if (!ClientQuotaEntity.isValidEntityType(type)) {
        throw WireException.invalidRequest("Unhandled client quota entity type: " + type);
      }
      if (name != null && name.isEmpty()) {
        throw WireException.invalidRequest("Empty " + type + " not supported");
      }
    });
    String address = names.get(ClientQuotaEntity.IP);
    if (names.containsKey(ClientQuotaEntity.IP) && names.size() > 1) {
      // Kafka's text to the letter.
      throw WireException.invalidRequest(
          "Invalid quota entity combination, IP entity shouldnot be combined with User or"
              + " ClientId");
    }
    if (address != null) {
      checkAddress(address);
    }
  }

  private static void checkAddress(String address) {
    try {
      ClientHosts.resolve(address);
    } catch (UnknownHostException e) {
      throw WireException.invalidRequest(address + " is not a valid IP or resolvable host.");
    }
  }

  private static void checkValue(String key, double value, boolean ofAddress) {
    QuotaKey known =
        QuotaKey.of(key, ofAddress)
            .orElseThrow(() -> WireException.invalidRequest("Invalid configuration key " + key));
    if (Double.isNaN(value) || value <= 0) {
      throw WireException.invalidRequest("Quota " + key + " must be greater than 0");
    }
    if (Double.isInfinite(known.highest())) {
      return;
    }
    if (value > known.highest()) {
      throw WireException.invalidRequest(
          "Proposed value for %s is too large for %s."
              .formatted(key, known.highest() == Integer.MAX_VALUE ? "an INT" : "a LONG"));
    }
    if (value % 1 > FRACTION_MIN) {
      throw WireException.invalidRequest(key + " cannot be a fractional value.");
    }
  }
}
