package dev.ritsem.client.internal.browse;

import dev.ritsem.wire.registryclient.SchemaDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** The ways to display a key or value. They correspond to Kafka's built-in deserializers. */
public enum RecordDecoder {
  /** The registered schema if there is one, otherwise text if it is printable, otherwise hex. */
  AUTO,
  STRING,
  HEX,
  BASE64,
  /** A big-endian short, int or long, depending on the size. */
  INTEGER,
  /** A float or double, depending on the size. */
  FLOAT;

  DecodedBytes decode(
      @Nullable ByteBuffer bytes,
      @Nullable SchemaDecoder schemas,
      Collection<Integer> missingSchemas) {
    if (bytes == null) {
      return DecodedBytes.NONE;
    }
    ByteBuffer view = bytes.duplicate();
    int size = view.remaining();
    return switch (this) {
      case AUTO -> DecodedBytes.of(view, schemas, missingSchemas);
      case STRING -> new DecodedBytes("text", StandardCharsets.UTF_8.decode(view).toString(), size);
      case HEX -> new DecodedBytes("hex", hex(view), size);
      case BASE64 ->
          new DecodedBytes("base64", Base64.getEncoder().encodeToString(Utils.toArray(view)), size);
      case INTEGER ->
          switch (size) {
            case Short.BYTES -> new DecodedBytes("short", Short.toString(view.getShort()), size);
            case Integer.BYTES -> new DecodedBytes("int", Integer.toString(view.getInt()), size);
            case Long.BYTES -> new DecodedBytes("long", Long.toString(view.getLong()), size);
            default ->
                new DecodedBytes("hex", hex(view), size, null, "an integer has 2, 4 or 8 bytes");
          };
      case FLOAT ->
          switch (size) {
            case Float.BYTES -> new DecodedBytes("float", Float.toString(view.getFloat()), size);
            case Double.BYTES ->
                new DecodedBytes("double", Double.toString(view.getDouble()), size);
            default -> new DecodedBytes("hex", hex(view), size, null, "a float has 4 or 8 bytes");
          };
    };
  }

  private static String hex(ByteBuffer bytes) {
    return HexFormat.of().formatHex(Utils.toArray(bytes));
  }
}
