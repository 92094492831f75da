package dev.ritsem.node.internal.akka;

import akka.serialization.SerializerWithStringManifest;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the serializers that {@link SerializersInUse} disables. Akka creates one for each of
 * them; equal ones count as the same.
 */
public final class UnusedSerializer extends SerializerWithStringManifest {
  private static final int IDENTIFIER = 7_230_001;

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public byte[] toBinary(Object message) {
    throw new UnsupportedOperationException(
        "this serializer is disabled; cannot serialize " + message.getClass());
  }

  @Override
  public String manifest(Object message) {
    return "";
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    throw new UnsupportedOperationException(
        "this serializer is disabled; cannot deserialize the message");
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof UnusedSerializer;
  }

  @Override
  public int hashCode() {
    return IDENTIFIER;
  }
}
