package dev.ritsem.broker.metadata.image;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The CBOR formats of records, on disk and between nodes: maps of their non-null components by
 * name, or by the name that {@link Stored} gives. Unknown fields are skipped, so later versions may
 * add some. A missing field is null, 0, false or empty; if the component can be none of these, the
 * value is invalid.
 *
 * <p>A record may hold numbers, texts, enums, ids, bytes, lists, sets, maps with texts as keys,
 * records, and the types that were added. Jackson's databind is not used, because it needs ten
 * milliseconds for each of dozens of types during a node's start.
 */
public final class RecordFormats {
  /** The formats of images and events: ids are numbers or 16 bytes. */
  static final RecordFormats STORED = forStorage();

  private static final int ID_BYTES = 16;

  /** The format of one type. */
  public interface Format {
    void write(Object value, JsonGenerator to) throws IOException;

    /**
     * Reads a value.
     *
     * @param from at the value's first token; left at its last
     */
    Object read(JsonParser from) throws IOException;
  }

  /** Writes a value that is not null. */
  public interface Writer {
    void write(Object value, JsonGenerator to) throws IOException;
  }

  /** Reads a value, from its first token to its last. */
  public interface Reader {
    Object read(JsonParser from) throws IOException;
  }

  private final Map<Class<?>, Format> added = new HashMap<>();
  private final Map<Type, Format> derived = new ConcurrentHashMap<>();

  public RecordFormats() {
    add(int.class, (v, to) -> to.writeNumber((int) v), JsonParser::getIntValue);
    add(long.class, (v, to) -> to.writeNumber((long) v), JsonParser::getLongValue);
    add(short.class, (v, to) -> to.writeNumber((short) v), JsonParser::getShortValue);
    add(double.class, (v, to) -> to.writeNumber((double) v), JsonParser::getDoubleValue);
    add(boolean.class, (v, to) -> to.writeBoolean((boolean) v), JsonParser::getBooleanValue);
    add(String.class, (v, to) -> to.writeString((String) v), RecordFormats::text);
    add(UUID.class, (v, to) -> to.writeString(v.toString()), from -> UUID.fromString(text(from)));
    add(
        ByteBuffer.class,
        (v, to) -> to.writeBinary(bytes((ByteBuffer) v)),
        from -> ByteBuffer.wrap(from.getBinaryValue()));
    added.put(Integer.class, of(int.class));
    added.put(Long.class, of(long.class));
    added.put(Short.class, of(short.class));
    added.put(Double.class, of(double.class));
  }

  /** New formats in which ids are numbers or 16 bytes. */
  public static RecordFormats forStorage() {
    RecordFormats formats = new RecordFormats();
    formats.add(UUID.class, (v, to) -> to.writeBinary(bytes((UUID) v)), RecordFormats::uuid);
    formats.add(
        TopicId.class,
        (v, to) -> {
          TopicId id = (TopicId) v;
          to.writeBinary(bytes(new UUID(id.mostSignificantBits(), id.leastSignificantBits())));
        },
        from -> TopicId.of(uuid(from)));
    formats.add(
        BrokerId.class,
        (v, to) -> to.writeNumber(((BrokerId) v).value()),
        from -> new BrokerId(from.getIntValue()));
    return formats;
  }

  /** The format of a stored type; derived when it is first used. */
  static Format stored(Class<?> type) {
    return new AddedFormat(
        (value, to) -> STORED.of(type).write(value, to), from -> STORED.of(type).read(from));
  }

  /** The format of a list of a stored type. */
  static Format storedList(Class<?> element) {
    return new ListFormat(stored(element));
  }

  /** Adds or replaces the format of a type, whatever its type arguments are. Not thread-safe. */
  public void add(Class<?> type, Writer writer, Reader reader) {
    added.put(type, new AddedFormat(writer, reader));
  }

  /**
   * The format of a type.
   *
   * @throws IllegalArgumentException if values of this type cannot be components
   */
  public Format of(Type type) {
    Format known = derived.get(type);
    if (known != null) {
      return known;
    }
    Format format = derive(type);
    derived.put(type, format);
    return format;
  }

  private Format derive(Type type) {
    Class<?> raw =
        (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    Type[] of =
        type instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
    Format format = added.get(raw);
    if (format != null) {
      return format;
    } else if (raw.isRecord()) {
      return recordFormat(raw, of);
    } else if (raw.isEnum()) {
      return enumFormat(raw);
    } else if (raw == List.class) {
      return new ListFormat(of(of[0]));
    } else if (raw == Set.class) {
      Format list = new ListFormat(of(of[0]));
      return new AddedFormat(list::write, from -> new HashSet<>((List<?>) list.read(from)));
    } else if (raw == Map.class && of[0] == String.class) {
      return new MapFormat(of(of[1]));
    }
    throw new IllegalArgumentException("no format for " + type);
  }

  /**
   * @param arguments the record's type arguments; may be empty if no component has a type variable
   *     as its type
   */
  private RecordFormat recordFormat(Class<?> type, Type[] arguments) {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Map<String, Field> fields = new LinkedHashMap<>();
    for (int i = 0; i < components.length; i++) {
      RecordComponent component = components[i];
      types[i] = component.getType();
      Format format = of(resolved(component.getGenericType(), type, arguments));
      Stored stored = component.getAnnotation(Stored.class);
      fields.put(
          stored == null ? component.getName() : stored.value(),
          new Field(i, component, format, stored != null && stored.omittedIfEmpty()));
    }
    try {
      Constructor<?> constructor = type.getDeclaredConstructor(types);
      constructor.setAccessible(true);
      return new RecordFormat(constructor, fields);
    } catch (NoSuchMethodException e) {
      throw new AssertionError("the record has no canonical constructor", e);
    }
  }

  private static Type resolved(Type component, Class<?> type, Type[] arguments) {
    int variable = List.<Type>of(type.getTypeParameters()).indexOf(component);
    return variable < 0 ? component : arguments[variable];
  }

  private static Format enumFormat(Class<?> type) {
    Map<String, Object> constants = new HashMap<>();
    for (Object constant : type.getEnumConstants()) {
      constants.put(((Enum<?>) constant).name(), constant);
    }
    return new AddedFormat(
        (value, to) -> to.writeString(((Enum<?>) value).name()),
        from -> {
          Object constant = constants.get(from.getText());
          if (constant == null) {
            throw new IOException("unknown %s: %s".formatted(type.getSimpleName(), from.getText()));
          }
          return constant;
        });
  }

  /** Checks the first token of a value; Jackson itself detects a truncated one. */
  public static void expect(JsonToken token, JsonParser from) throws IOException {
    if (from.currentToken() != token) {
      throw new IOException("%s instead of %s".formatted(from.currentToken(), token));
    }
  }

  static String text(JsonParser from) throws IOException {
    expect(JsonToken.VALUE_STRING, from);
    return from.getText();
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  private static byte[] bytes(UUID id) {
    return ByteBuffer.allocate(ID_BYTES)
        .putLong(id.getMostSignificantBits())
        .putLong(id.getLeastSignificantBits())
        .array();
  }

  private static UUID uuid(JsonParser from) throws IOException {
    byte[] bytes = from.getBinaryValue();
    if (bytes.length != ID_BYTES) {
      throw new IOException("an id must have 16 bytes, not " + bytes.length);
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return new UUID(buffer.getLong(), buffer.getLong());
  }

  private record AddedFormat(Writer writer, Reader reader) implements Format {
    @Override
    public void write(Object value, JsonGenerator to) throws IOException {
      writer.write(value, to);
    }

    @Override
    public Object read(JsonParser from) throws IOException {
      return reader.read(from);
    }
  }

  private record ListFormat(Format element) implements Format {
    @Override
    public void write(Object value, JsonGenerator to) throws IOException {
      to.writeStartArray();
      for (Object each : (Collection<?>) value) {
        element.write(each, to);
      }
      to.writeEndArray();
    }

    @Override
    public List<Object> read(JsonParser from) throws IOException {
      expect(JsonToken.START_ARRAY, from);
      List<Object> list = new ArrayList<>();
      while (from.nextToken() != JsonToken.END_ARRAY) {
        list.add(element.read(from));
      }
      return list;
    }
  }

  private record MapFormat(Format element) implements Format {
    @Override
    public void write(Object value, JsonGenerator to) throws IOException {
      to.writeStartObject();
      for (Map.Entry<?, ?> entry : ((Map<?, ?>) value).entrySet()) {
        to.writeFieldName((String) entry.getKey());
        if (entry.getValue() == null) {
          to.writeNull();
        } else {
          element.write(entry.getValue(), to);
        }
      }
      to.writeEndObject();
    }

    @Override
    public Object read(JsonParser from) throws IOException {
      expect(JsonToken.START_OBJECT, from);
      Map<String, @Nullable Object> map = new HashMap<>();
      while (from.nextToken() != JsonToken.END_OBJECT) {
        String key = from.currentName();
        map.put(key, from.nextToken() == JsonToken.VALUE_NULL ? null : element.read(from));
      }
      return map;
    }
  }

  /** A component of a record. */
  private static final class Field {
    private final int index;
    private final RecordComponent component;
    private final Method accessor;
    private final Format format;
    private final boolean omittedIfEmpty;

    /** Determined when it is first needed, because reading annotations of types is slow. */
    private @Nullable Boolean nullable;

    Field(int index, RecordComponent component, Format format, boolean omittedIfEmpty) {
      this.index = index;
      this.component = component;
      this.accessor = component.getAccessor();
      this.accessor.setAccessible(true);
      this.format = format;
      this.omittedIfEmpty = omittedIfEmpty;
    }

    /** The component of a record, or null if the field is omitted. */
    @Nullable Object content(Object owner) throws IOException {
      try {
        Object content = accessor.invoke(owner);
        return omittedIfEmpty && content != null && content.equals(empty()) ? null : content;
      } catch (ReflectiveOperationException e) {
        throw new IOException("cannot read " + component, e);
      }
    }

    /** The value if the field is missing. */
    @Nullable Object missing(String name) throws IOException {
      if (nullable == null) {
        nullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
      }
      Object empty = nullable ? null : empty();
      if (empty == null && !nullable) {
        throw new IOException("field '" + name + "' is missing");
      }
      return empty;
    }

    private @Nullable Object empty() {
      Class<?> type = component.getType();
      if (type == List.class) {
        return List.of();
      } else if (type == Set.class) {
        return Set.of();
      } else if (type == Map.class) {
        return Map.of();
      }
      // A new array's element is the default value of its type.
      return Array.get(Array.newInstance(type, 1), 0);
    }
  }

  private record RecordFormat(Constructor<?> constructor, Map<String, Field> fields)
      implements Format {
    @Override
    public void write(Object value, JsonGenerator to) throws IOException {
      to.writeStartObject();
      for (Map.Entry<String, Field> entry : fields.entrySet()) {
        Field field = entry.getValue();
        Object content = field.content(value);
        if (content != null) {
          to.writeFieldName(entry.getKey());
          field.format.write(content, to);
        }
      }
      to.writeEndObject();
    }

    @Override
    public Object read(JsonParser from) throws IOException {
      expect(JsonToken.START_OBJECT, from);
      @Nullable Object[] contents = new Object[fields.size()];
      while (from.nextToken() != JsonToken.END_OBJECT) {
        Field field = fields.get(from.currentName());
        from.nextToken();
        if (field == null) {
          from.skipChildren();
        } else {
          contents[field.index] = field.format.read(from);
        }
      }
      for (Map.Entry<String, Field> entry : fields.entrySet()) {
        int index = entry.getValue().index;
        if (contents[index] == null) {
          contents[index] = entry.getValue().missing(entry.getKey());
        }
      }
      try {
        return constructor.newInstance(contents);
      } catch (InvocationTargetException e) {
        throw new IOException(String.valueOf(e.getCause()), e.getCause());
      } catch (ReflectiveOperationException e) {
        throw new IOException("cannot call " + constructor, e);
      }
    }
  }
}
