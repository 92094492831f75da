package dev.ritsem.client.internal.persistence;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.actor.ActorRef;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.Tagged;
import akka.serialization.Serialization;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.wire.calls.KeySequences;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeader;
import scala.Option;

/**
 * Events and snapshots as records. The value is exactly what the Akka serializer wrote, so that any
 * consumer can read it. Everything else is in headers, and an absent header stands for empty text.
 */
final class PayloadFormat {
  private static final String PAYLOAD = "akka";
  private static final String METADATA = "akka.metadata";
  private static final String SERIALIZER = ".serializer";
  private static final String MANIFEST = ".manifest";
  private static final String WRITER = "akka.writer";
  private static final String TIMESTAMP = "akka.timestamp";
  private static final String ADAPTER_MANIFEST = "akka.adapter.manifest";

  private final Serialization serialization;
  private final TrustedSerializers trusted;

  PayloadFormat(Serialization serialization, TrustedSerializers trusted) {
    this.trusted = trusted;
    this.serialization = serialization;
  }

  Entry<byte[]> ofEvent(PersistentRepr event) {
    return ofEvent(event, new ArrayList<>());
  }

  /** An event that keeps its timestamp from another journal. */
  Entry<byte[]> ofImported(PersistentRepr event) {
    List<Header> headers = new ArrayList<>();
    add(headers, TIMESTAMP, Long.toString(event.timestamp()));
    return ofEvent(event, headers);
  }

  private Entry<byte[]> ofEvent(PersistentRepr event, List<Header> headers) {
    if (event.payload() instanceof Tagged) {
      throw new UnsupportedOperationException(
          "The Ritsem journal does not support tags. Remove the tagger of %s, and query with eventsBySlices"
              .formatted(event.persistenceId()));
    }
    add(headers, WRITER, event.writerUuid());
    add(headers, ADAPTER_MANIFEST, event.manifest());
    return entry(event.payload(), event.metadata(), headers);
  }

  Entry<byte[]> ofSnapshot(Object snapshot, Option<Object> metadata) {
    return entry(snapshot, metadata, new ArrayList<>());
  }

  private Entry<byte[]> entry(Object payload, Option<Object> metadata, List<Header> headers) {
    byte[] value = serialize(PAYLOAD, payload, headers);
    if (metadata.isDefined()) {
      byte[] bytes = serialize(METADATA, metadata.get(), headers);
      headers.add(new RecordHeader(METADATA, bytes));
    }
    return new Entry<>(value, headers);
  }

  private byte[] serialize(String prefix, Object value, List<Header> headers) {
    Serializer serializer = serialization.findSerializerFor(value);
    trusted.require(serializer);
    add(headers, prefix + SERIALIZER, Integer.toString(serializer.identifier()));
    add(headers, prefix + MANIFEST, Serializers.manifestFor(serializer, value));
    return serialization.serialize(value).get();
  }

  private static void add(List<Header> headers, String name, String text) {
    if (!text.isEmpty()) {
      headers.add(new RecordHeader(name, text.getBytes(UTF_8)));
    }
  }

  PersistentRepr event(String persistenceId, long timestampMs, byte[] value, Headers headers) {
    long sequenceNr = Long.parseLong(text(headers, KeySequences.EXPECTED_HEADER)) + 1;
    String original = text(headers, TIMESTAMP);
    PersistentRepr event =
        PersistentRepr.apply(
                payload(persistenceId, value, headers),
                sequenceNr,
                persistenceId,
                text(headers, ADAPTER_MANIFEST),
                false,
                ActorRef.noSender(),
                text(headers, WRITER))
            .withTimestamp(original.isEmpty() ? timestampMs : Long.parseLong(original));
    return metadata(headers).map(event::withMetadata).orElse(event);
  }

  Object payload(String persistenceId, byte[] value, Headers headers) {
    if (text(headers, PAYLOAD + SERIALIZER).isEmpty()) {
      throw new SerializationException(
          "A record of %s has no header %s, so Akka Persistence did not write it"
              .formatted(persistenceId, PAYLOAD + SERIALIZER));
    }
    return deserialize(PAYLOAD, value, headers);
  }

  Optional<Object> metadata(Headers headers) {
    return Optional.ofNullable(headers.lastHeader(METADATA))
        .map(header -> deserialize(METADATA, header.value(), headers));
  }

  private Object deserialize(String prefix, byte[] bytes, Headers headers) {
    int serializer = Integer.parseInt(text(headers, prefix + SERIALIZER));
    Option<Serializer> chosen = serialization.serializerByIdentity().get(serializer);
    if (chosen.isDefined()) {
      trusted.require(chosen.get());
    }
    try {
      return serialization.deserialize(bytes, serializer, text(headers, prefix + MANIFEST)).get();
    } catch (StackOverflowError e) {
      // Akka would end the JVM.
      throw new SerializationException("A record is nested too deeply", e);
    }
  }

  private static String text(Headers headers, String name) {
    Header header = headers.lastHeader(name);
    return header == null || header.value() == null ? "" : new String(header.value(), UTF_8);
  }
}
