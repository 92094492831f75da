package dev.ritsem.client.internal.persistence;

import akka.actor.ExtendedActorSystem;
import akka.serialization.SerializerWithStringManifest;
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
  private static final int VARLONG_BYTES_MAX = 10;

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
    SliceOffset positions = (SliceOffset) offset;
    ByteBuffer bytes =
        ByteBuffer.allocate(VARLONG_BYTES_MAX * (1 + positions.nextOffsets().size()));
    ByteBufferAccessor out = new ByteBufferAccessor(bytes);
    out.writeVarint(positions.firstPartition());
    positions.nextOffsets().forEach(out::writeVarlong);
    return Utils.toArray(bytes.flip());
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    if (!manifest.equals(MANIFEST)) {
      throw new NotSerializableException("unknown manifest of an offset: " + manifest);
    }
    ByteBufferAccessor in = new ByteBufferAccessor(ByteBuffer.wrap(bytes));
    int firstPartition = in.readVarint();
    List<Long> offsets = new ArrayList<>();
    while (in.remaining() > 0) {
      offsets.add(in.readVarlong());
    }
    return new SliceOffset(firstPartition, offsets);
  }
}
