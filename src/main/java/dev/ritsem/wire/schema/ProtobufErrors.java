package dev.ritsem.wire.schema;

import com.squareup.wire.schema.ErrorCollector;
import java.lang.reflect.Field;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;

/**
 * The errors of Wire's linker, which is aborted once they fill a message. Wire itself collects all
 * errors, and a text of 100 KB can have gigabytes of them.
 */
final class ProtobufErrors extends AbstractList<String> {
  private static final int CHARACTERS_MAX = 1_000;

  private final List<String> errors = new ArrayList<>();
  private long characters;

  private ProtobufErrors() {}

  /** Wire's collector is final and accepts no list, so its list is replaced by reflection. */
  static ErrorCollector boundedCollector() {
    ErrorCollector collector = new ErrorCollector();
    try {
      Field list = ErrorCollector.class.getDeclaredField("errorsBuilder");
      list.setAccessible(true);
      list.set(collector, new ProtobufErrors());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("This version of Wire is not supported", e);
    }
    return collector;
  }

  @Override
  public void add(int index, String error) {
    errors.add(index, error);
    characters += error.length();
    if (characters > CHARACTERS_MAX) {
      throw new SchemaLimitException(String.join("\n", errors));
    }
  }

  @Override
  public String get(int index) {
    return errors.get(index);
  }

  @Override
  public int size() {
    return errors.size();
  }
}
