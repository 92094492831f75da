package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.UTF8StreamJsonParser;
import com.fasterxml.jackson.core.sym.ByteQuadsCanonicalizer;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * Empties a parser's own table of member names whenever it has taken 64 KiB of them. Jackson copies
 * the whole table for almost every long name that it adds, which takes quadratic time.
 *
 * <p>A parser of UTF-8 has the length of a name checked just before it adds the name, so names that
 * it knows cost nothing here. Jackson has no public way to empty the table or to do without it.
 */
public final class NameTableLimit extends StreamReadConstraints {
  private static final long serialVersionUID = 1L;
  private static final int BYTES_MAX = 64 * 1024;

  private transient @Nullable UTF8StreamJsonParser parser;
  private int bytes;

  private NameTableLimit(StreamReadConstraints others) {
    super(
        others.getMaxNestingDepth(),
        others.getMaxDocumentLength(),
        others.getMaxNumberLength(),
        others.getMaxStringLength(),
        others.getMaxNameLength(),
        others.getMaxTokenCount());
  }

  /** Makes a parser that shares its table of names with no other. */
  @FunctionalInterface
  public interface ParserMaking {
    JsonParser make(IOContext context) throws IOException;
  }

  /** Makes a parser with this limit, in a context that takes the place of an unused one. */
  public static JsonParser parser(IOContext unused, ParserMaking making) throws IOException {
    NameTableLimit limit = new NameTableLimit(unused.streamReadConstraints());
    JsonParser made =
        making.make(
            new IOContext(
                limit,
                unused.streamWriteConstraints(),
                unused.errorReportConfiguration(),
                unused.bufferRecycler(),
                unused.contentReference(),
                unused.isResourceManaged()));
    if (made instanceof UTF8StreamJsonParser withTable) {
      limit.parser = withTable;
    }
    return made;
  }

  @Override
  public void validateNameLength(int length) throws StreamConstraintsException {
    super.validateNameLength(length);
    bytes += length;
    if (bytes > BYTES_MAX && parser != null) {
      bytes = length;
      emptyTable(parser);
    }
  }

  private static void emptyTable(UTF8StreamJsonParser parser) {
    try {
      Field table = UTF8StreamJsonParser.class.getDeclaredField("_symbols");
      Method empty = ByteQuadsCanonicalizer.class.getDeclaredMethod("nukeSymbols", boolean.class);
      // On the module path of an application with the client, Jackson is closed: the table grows.
      if (table.trySetAccessible() && empty.trySetAccessible()) {
        empty.invoke(table.get(parser), true);
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot empty the table of names of this Jackson", e);
    }
  }
}
