package dev.ritsem.client.internal.persistence;

import akka.actor.ExtendedActorSystem;
import akka.serialization.SerializerWithStringManifest;
import dev.ritsem.client.internal.persistence.SliceOffset.LastRead;
import dev.ritsem.client.internal.persistence.SliceOffset.Span;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.utils.Utils;

/**
 * The serializer of {@link SliceOffset}. It uses varints, because offset tables have narrow
 * columns. Every actor system creates it, so its signatures must not use types of Akka Persistence.
 */
public final class SliceOffsetSerializer extends SerializerWithStringManifest {
  private static final String MANIFEST = "S";
  private static final int SPAN_BYTES_MAX = 20;

  private final int identifier;

  public SliceOffsetSerializer(ExtendedActorSystem system) {
    this.identifier =
        system
            .settings()
            .config()
            .getInt("akka.actor.serialization-identifiers.ritsem-slice-offset");
  }

  @Override
  public int identifier() {
    return identifier;
  }

  @Override
  public String manifest(Object offset) {
    return MANIFEST;
  }

  @Override
  public byte[] toBinary(Object offset) {
    List<Span> spans = ((SliceOffset) offset).spans();
    ByteBuffer bytes = ByteBuffer.allocate(SPAN_BYTES_MAX * (1 + spans.size()));
    ByteBufferAccessor out = new ByteBufferAccessor(bytes);
    out.writeInt(((SliceOffset) offset).topicHash());
    out.writeUnsignedVarint(spans.get(0).minSlice());
    for (Span span : spans) {
      out.writeUnsignedVarint(span.maxSlice() - span.minSlice());
      out.writeVarlong(span.nextOffset());
      out.writeUnsignedVarint(span.last().epoch() + 1);
      out.writeShort(span.last().hash());
    }
    return Utils.toArray(bytes.flip());
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    if (!manifest.equals(MANIFEST)) {
      throw new NotSerializableException("unknown manifest of an offset: " + manifest);
    }
    ByteBufferAccessor in = new ByteBufferAccessor(ByteBuffer.wrap(bytes));
    int topicHash = in.readInt();
    List<Span> spans = new ArrayList<>();
    for (int min = in.readUnsignedVarint(); in.remaining() > 0; ) {
      int max = min + in.readUnsignedVarint();
      spans.add(
          new Span(
              min,
              max,
              in.readVarlong(),
              new LastRead(in.readUnsignedVarint() - 1, in.readShort())));
      min = max + 1;
    }
    return new SliceOffset(topicHash, spans);
  }
}
