package dev.ritsem.service.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpReply.BodyPart;
import dev.ritsem.broker.http.HttpReply.PartReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.service.rest.format.ObjectStream;
import dev.ritsem.service.rest.format.RecordToWrite;
import dev.ritsem.service.rest.format.TypedBody;
import dev.ritsem.service.rest.produce.EncodedRecord;
import dev.ritsem.service.rest.produce.FailureReasons;
import dev.ritsem.service.rest.produce.WrittenRecord;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The path of REST Proxy v3 that writes records while the request arrives: the client sends one
 * object after the other, and gets the result of each while the connection stays open.
 */
record StreamedRecords(ProduceRoutes produce, ClusterRoutes cluster) {
  /** The size of the largest record as JSON, for the description of the path. */
  private static final int RECORD_BYTES_MAX = 4_000_000;

  /** For one part of the body. It is enough for all records unless their subjects are very long. */
  private static final int RESULT_BYTES_MAX = 6_000_000;

  private static final int TOO_LONG = 413;

  HttpRoute path(String prefix) {
    return HttpRoute.change(
            HttpMethod.POST,
            prefix + ClusterRoutes.TOPIC + "/records",
            "Produces a stream of records, and returns their results while the request is open.",
            RECORD_BYTES_MAX)
        .receivedInParts()
        .answerLater(call -> begin(cluster.checked(call)));
  }

  private CompletionStage<HttpReply> begin(HttpCall call) {
    ObjectStream objects = new ObjectStream();
    return produce
        .topics()
        .toWrite(call.access(), call.part("topic"))
        .thenApply(topic ->
            new HttpReply.Dialogue(
                HttpReply.JSON,
                part ->
                    CompletableFuture.completedFuture(part)
                        .thenCompose(next -> write(call, objects, next))
                        .exceptionally(StreamedRecords::refused)));
  }

  private CompletionStage<PartReply> write(HttpCall call, ObjectStream objects, BodyPart part) {
    byte[] arrived = new byte[part.bytes().remaining()];
    part.bytes().duplicate().get(arrived);
    byte[] whole = objects.add(arrived);
    boolean isLast = part.isLast();
    if (isLast && objects.isInside()) {
      throw HttpException.badRequest("the last record is incomplete");
    }
    if (whole.length == 0) {
      return CompletableFuture.completedFuture(
          new PartReply(ByteBuffer.allocate(0), objects.heldBytes(), isLast));
    }
    // The work goes on if the client leaves, so the limit of connections does not bound it.
    return call.whilePending(() ->
            produce
                .encode(call, TypedBody.parse(whole), whole.length)
                .thenCompose(records -> write(call, records, whole.length)))
        .thenApply(results -> new PartReply(results, objects.heldBytes(), isLast));
  }

  /** Writes the records without a fault. Each record gets a line with a status of its own. */
  private CompletionStage<ByteBuffer> write(
      HttpCall call, List<EncodedRecord> records, int sentBytes) {
    List<RecordToWrite> valid =
        records.stream().filter(one -> one.fault() == null).map(EncodedRecord::record).toList();
    return produce
        .waiting()
        .during(
            call.owner(),
            heldBytes(call.part("topic"), records),
            () ->
                produce
                    .write(call, valid, sentBytes)
                    .thenApply(written -> lines(call, records, written.iterator())));
  }

  /**
   * What waits for the valid records to be written: the results, and the others with their faults.
   */
  static long heldBytes(String topic, List<EncodedRecord> records) {
    // Records with the same unusable schema share one fault.
    long characters =
        records.stream()
            .map(EncodedRecord::fault)
            .filter(Objects::nonNull)
            .distinct()
            .mapToLong(fault -> String.valueOf(fault.getMessage()).length())
            .sum();
    long objects =
        records.stream()
            .filter(one -> one.fault() != null)
            .mapToLong(one -> one.record().objectBytes())
            .sum();
    return resultBytes(topic, records) + (Character.BYTES * characters) + objects;
  }

  /** About the size of the results. Rejects records whose results would be too large. */
  static long resultBytes(String topic, List<EncodedRecord> records) {
    long bytes = records.stream().mapToLong(record -> record.resultBytes(topic)).sum();
    if (bytes > RESULT_BYTES_MAX) {
      throw new HttpException(
          TOO_LONG,
          "the results would repeat too many long subject names: send fewer records at a time");
    }
    return bytes;
  }

  private ByteBuffer lines(
      HttpCall call, List<EncodedRecord> records, Iterator<WrittenRecord> written) {
    FailureReasons reasons = new FailureReasons();
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    for (EncodedRecord record : records) {
      HttpException fault = record.fault();
      lines.writeBytes(
          HttpReply.jsonBytes(
              fault == null
                  ? record.result(
                      cluster.node().clusterId(), call.part("topic"), written.next(), reasons)
                  : Map.of(
                      "error_code",
                      fault.status(),
                      "message",
                      reasons.next(String.valueOf(fault.getMessage())))));
      lines.write('\n');
    }
    return ByteBuffer.wrap(lines.toByteArray());
  }

  /** The status was sent before, so the last object has the reason. */
  private static PartReply refused(Throwable failure) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    line.writeBytes(HttpException.logged(failure).document().body().array());
    line.writeBytes("\n".getBytes(UTF_8));
    return new PartReply(ByteBuffer.wrap(line.toByteArray()), 0, true);
  }
}
