package dev.ritsem.service.console.action;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.client.internal.browse.RecordPlace;
import dev.ritsem.client.internal.browse.RecordResender;
import dev.ritsem.client.internal.browse.RecordResender.Resent;
import dev.ritsem.client.internal.browse.RecordWriter.Content;
import dev.ritsem.service.console.action.ConsoleAction.Outcome;
import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** What users do with single records. */
final class RecordActions {
  /** The kind of the changes that are written records. */
  static final String KIND = "records";

  /** The default limit of a topic, with room for JSON. */
  private static final int BODY_BYTES_MAX = 2 << 20;

  /** The objects of a header. */
  private static final int HEADER_BYTES = 150;

  /** As many as the console shows. */
  private static final int RESENT_MAX = 1_000;

  private static final String TOPIC = "/api/topics/{topic}";

  private static final Permission READ =
      new Permission(AclOperation.READ, ResourceType.TOPIC, "--read");
  private static final Permission WRITE =
      new Permission(AclOperation.WRITE, ResourceType.TOPIC, "--write");

  private RecordActions() {}

  static List<ConsoleAction> all() {
    return List.of(
        new ConsoleAction(
            "produce",
            HttpRoute.change(
                HttpMethod.POST, TOPIC + "/records", "Writes a record.", BODY_BYTES_MAX),
            WRITE,
            RecordActions::produce),
        new ConsoleAction(
            "resend",
            HttpRoute.change(
                HttpMethod.POST,
                TOPIC + "/resend",
                "Resends records to a topic, or dead letters to one of the given origins.",
                BODY_BYTES_MAX),
            READ,
            RecordActions::resend));
  }

  private static CompletionStage<Outcome> produce(HttpCall call, UserCluster cluster) {
    String topic = call.part("topic");
    ActionBody body = ActionBody.of(call);
    List<RecordHeader> headers = new ArrayList<>();
    for (JsonNode header : body.json().path("headers")) {
      headers.add(new RecordHeader(header.path("name").asText(), bytes(header.path("value"))));
    }
    ByteBuffer key = bytes(body.json().path("key"));
    JsonNode value = body.json().path("value");
    // The tree can be many times as large as the body, so no later stage may refer to it.
    Integer partition = body.number("partition").orElse(null);
    boolean withSchema = body.json().path("schema").asBoolean();
    UserMemory memory = new UserMemory(cluster.parts().node().memory());
    long waitingBytes =
        new Content(key, null, headers).bytesWhileWritten()
            + (long) HEADER_BYTES * headers.size()
            + (long) Character.BYTES * value.asText().length();
    return memory
        .during(call.owner(), waitingBytes, () -> value(value, topic, withSchema, cluster))
        .thenApply(bytes -> new Content(key, bytes, headers))
        .thenCompose(
            // The defaults of a schema can make a value far larger than the body.
            content ->
                memory.during(
                    call.owner(),
                    content.bytesWhileWritten(),
                    () -> cluster.writer().write(topic, partition, content)))
        .thenApply(place ->
            Outcome.recorded(
                "Written to %s.".formatted(place),
                KIND,
                topic,
                "1 record written to partition %s, offset %s"
                    .formatted(place.partition(), place.offset())));
  }

  private static CompletionStage<@Nullable ByteBuffer> value(
      JsonNode value, String topic, boolean withSchema, UserCluster cluster) {
    return withSchema && value.isTextual()
        ? cluster
            .withSchema(
                topic, schema -> schema.encode(value.asText(), cluster.parts().node().clock()))
            .thenApply(encoded ->
                encoded.orElseThrow(
                    () -> new InvalidRequestException("The topic no longer has a schema.")))
        : CompletableFuture.completedFuture(bytes(value));
  }

  /**
   * The schema of a topic's values.
   *
   * @param example a value in JSON
   */
  private record ValueSchema(int id, String example) {}

  /** The schema with which values can be written; an empty list if the topic has none. */
  static CompletionStage<?> schema(HttpCall call, UserCluster cluster) {
    return cluster
        .withSchema(call.part("topic"), one -> new ValueSchema(one.id(), one.example()))
        .thenApply(found -> found.stream().toList());
  }

  /** Null for a part that the record does not have. */
  private static @Nullable ByteBuffer bytes(JsonNode text) {
    return text.isMissingNode() || text.isNull()
        ? null
        : ByteBuffer.wrap(text.asText().getBytes(StandardCharsets.UTF_8));
  }

  private static CompletionStage<Outcome> resend(HttpCall call, UserCluster cluster) {
    String topic = call.part("topic");
    ActionBody body = ActionBody.of(call);
    List<RecordPlace> records = new ArrayList<>();
    for (JsonNode one : body.json().path("records")) {
      records.add(
          new RecordPlace(topic, one.path("partition").asInt(), one.path("offset").asLong()));
    }
    if (records.isEmpty() || records.size() > RESENT_MAX) {
      throw HttpException.badRequest(
          String.format(Locale.ROOT, "Specify 1 to %,d records.", RESENT_MAX));
    }
    String to = body.optionalText("to").orElse(null);
    Set<String> origins = new HashSet<>();
    body.json().path("origins").forEach(origin -> origins.add(origin.asText()));
    RecordResender.Target target =
        to == null ? new RecordResender.ToOrigin(origins) : new RecordResender.ToTopic(to);
    PeakMemory memory = new PeakMemory(cluster.parts().node().memory().transients(), call.owner());
    return cluster
        .resender(memory)
        .resend(records, target)
        .whenComplete((resent, failure) -> memory.close())
        .thenApply(resent -> outcome(topic, records.size(), resent, explain(call, resent, to)));
  }

  /** Two topics need a permission: this one, and that which gets the records. */
  private static String explain(HttpCall call, Resent resent, @Nullable String to) {
    Throwable failure = resent.failure();
    if (to != null
        && failure instanceof AuthorizationException
        && READ.missing(call.access(), call.part("topic")) == null) {
      return String.valueOf(WRITE.denial(call.access(), to).getMessage());
    }
    return failure == null ? "" : String.valueOf(failure.getMessage());
  }

  private static Outcome outcome(String topic, int wanted, Resent resent, String problem) {
    int count = resent.written().size();
    if (count == 0) {
      throw resent.failure() instanceof PeakMemory.NoMemoryNow
          ? UserMemory.refusal()
          : HttpException.badRequest(problem);
    }
    String to =
        resent.written().stream()
            .map(RecordPlace::topic)
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    String text =
        "%s resent to %s"
            .formatted(
                count == 1 ? "1 record" : String.format(Locale.ROOT, "%,d records", count), to);
    Outcome outcome = Outcome.recorded(text + ".", KIND, topic, text);
    return count == wanted
        ? outcome
        : outcome.butFailed(
            "Only the first %s of %s records were resent: %s".formatted(count, wanted, problem));
  }
}
