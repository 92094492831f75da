package dev.ritsem.broker.metadata.image;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * The definition of one subject's part of the {@link ClusterImage}, with its stored format and its
 * events. Each part is a constant of its type.
 *
 * @param <P> an immutable type with value equality
 */
public final class ImagePart<P> {
  private final String field;
  private final P empty;
  private final Writer<P> writer;
  private final Reader<P> reader;
  private final List<EventFormat<?>> events;

  /** Writes the value of a field. */
  public interface Writer<P> {
    void write(P part, JsonGenerator out) throws IOException;
  }

  /** Reads the value of a field, from its first token to its last. */
  public interface Reader<P> {
    P read(JsonParser in) throws IOException;
  }

  /**
   * @param field of a stored image that holds the part; must not change after a release
   * @param empty the initial value, which is not stored
   * @param reader reads the format of all released versions
   * @param events all formats of the subject's events, including old ones
   */
  public ImagePart(
      String field, P empty, Writer<P> writer, Reader<P> reader, List<EventFormat<?>> events) {
    this.field = field;
    this.empty = empty;
    this.writer = writer;
    this.reader = reader;
    this.events = List.copyOf(events);
  }

  /**
   * A part that is stored as a list of records.
   *
   * @param field of a stored image that holds the part; must not change after a release
   * @param elements the records of a part
   * @param of the part with these records
   * @param events all formats of the subject's events, including old ones
   */
  public static <P, E> ImagePart<P> ofList(
      String field,
      P empty,
      Class<E> element,
      Function<P, Collection<E>> elements,
      Function<List<E>, P> of,
      List<EventFormat<?>> events) {
    RecordFormats.Format list = RecordFormats.storedList(element);
    return new ImagePart<>(
        field,
        empty,
        (part, out) -> list.write(elements.apply(part), out),
        in -> of.apply(((List<?>) list.read(in)).stream().map(element::cast).toList()),
        events);
  }

  public String field() {
    return field;
  }

  public P empty() {
    return empty;
  }

  public List<EventFormat<?>> events() {
    return events;
  }

  /** Writes the part of an image as a field, unless it is empty. */
  void writeOf(ClusterImage image, JsonGenerator out) throws IOException {
    P part = image.get(this);
    if (!part.equals(empty)) {
      out.writeFieldName(field);
      writer.write(part, out);
    }
  }

  /** Reads this part into an image. */
  ClusterImage readInto(ClusterImage image, JsonParser in) throws IOException {
    return image.with(this, reader.read(in));
  }
}
