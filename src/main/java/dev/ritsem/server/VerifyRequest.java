package dev.ritsem.server;

import dev.ritsem.replication.VerificationStatus;
import dev.ritsem.replication.VerificationStatus.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData.EntryData;
import org.jspecify.annotations.Nullable;

/**
 * A request of {@code ritsem verify} to one broker. Like a {@link BalancerCommand}, it is an
 * AlterClientQuotas request with a private entity type.
 *
 * @param topic null for all
 * @param start false to get only the status; the opposite of {@code validateOnly}
 */
public record VerifyRequest(@Nullable String topic, boolean start) {
  private static final String ENTITY_TYPE = "ritsem-verify";

  public AlterClientQuotasRequestData data() {
    var entity =
        new AlterClientQuotasRequestData.EntityData()
            .setEntityType(ENTITY_TYPE)
            .setEntityName(topic);
    return new AlterClientQuotasRequestData()
        .setValidateOnly(!start)
        .setEntries(
            List.of(new AlterClientQuotasRequestData.EntryData().setEntity(List.of(entity))));
  }

  /** Empty if the request is about something else. */
  public static Optional<VerifyRequest> of(AlterClientQuotasRequestData request) {
    return request.entries().size() == 1 && request.entries().get(0).entity().size() == 1
        ? Optional.of(request.entries().get(0).entity().get(0))
            .filter(entity -> entity.entityType().equals(ENTITY_TYPE))
            .map(entity -> new VerifyRequest(entity.entityName(), !request.validateOnly()))
        : Optional.empty();
  }

  /** A string has at most 32 KB, so each finding is an entity of its own, after the progress. */
  public static AlterClientQuotasResponseData response(VerificationStatus status) {
    List<EntityData> entities = new ArrayList<>();
    entities.add(entity(status.with(List.of())));
    status.findings().forEach(finding -> entities.add(entity(finding)));
    return new AlterClientQuotasResponseData()
        .setEntries(List.of(new EntryData().setErrorMessage(null).setEntity(entities)));
  }

  private static EntityData entity(Object value) {
    return new EntityData().setEntityType(ENTITY_TYPE).setEntityName(WireJson.write(value));
  }

  /** Reads the entry of a response without an error. */
  public static VerificationStatus status(EntryData entry) {
    return WireJson.read(entry.entity().get(0).entityName(), VerificationStatus.class)
        .with(
            entry.entity().stream()
                .skip(1)
                .map(one -> WireJson.read(one.entityName(), Finding.class))
                .toList());
  }
}
