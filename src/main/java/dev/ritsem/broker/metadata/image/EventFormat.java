package dev.ritsem.broker.metadata.image;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.function.Function;

/**
 * The stored format of one event type: a CBOR map. Released formats are never changed or removed.
 * Fields may be added, because older versions skip unknown ones.
 *
 * @param manifest type and version, stored with each event
 * @param type of the event
 */
public record EventFormat<E extends MetadataEvent>(
    String manifest, Class<E> type, RecordFormats.Format format) {
  /** The format of a record whose components are the fields. */
  public EventFormat(String manifest, Class<E> type) {
    this(manifest, type, RecordFormats.stored(type));
  }

  /** The format of an event that is stored as another record. */
  public static <E extends MetadataEvent, S> EventFormat<E> as(
      Class<S> stored,
      String manifest,
      Class<E> type,
      Function<E, S> toStored,
      Function<S, E> fromStored) {
    RecordFormats.Format format = RecordFormats.stored(stored);
    return new EventFormat<>(
        manifest,
        type,
        new RecordFormats.Format() {
          @Override
          public void write(Object event, JsonGenerator to) throws IOException {
            format.write(toStored.apply(type.cast(event)), to);
          }

          @Override
          public Object read(JsonParser from) throws IOException {
            return fromStored.apply(stored.cast(format.read(from)));
          }
        });
  }
}
