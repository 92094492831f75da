package dev.ritsem.broker.metadata.publishing;

import dev.ritsem.broker.metadata.MetadataSerializer;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of events and images between nodes, which is the journal's format. Events are a
 * sequence of (manifest, length, content); an image is its content alone.
 */
final class ImageTransfer {
  private static final MetadataSerializer FORMAT = new MetadataSerializer();
  private static final String IMAGE = FORMAT.manifest(ClusterImage.EMPTY);

  private ImageTransfer() {}

  static ByteBuffer ofEvent(MetadataEvent event) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      byte[] content = FORMAT.toBinary(event);
      out.writeUTF(FORMAT.manifest(event));
      out.writeInt(content.length);
      out.write(content);
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  static ByteBuffer ofImage(ClusterImage image) {
    return ByteBuffer.wrap(FORMAT.toBinary(image));
  }

  /**
   * Reads consecutive events.
   *
   * @throws IOException if the bytes are invalid or have an unknown format
   */
  static List<MetadataEvent> readEvents(byte[] bytes) throws IOException {
    List<MetadataEvent> events = new ArrayList<>();
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      while (in.available() > 0) {
        String manifest = in.readUTF();
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
          throw new IOException(
              "invalid event size of %s bytes with %s remaining".formatted(length, in.available()));
        }
        Object event = FORMAT.fromBinary(in.readNBytes(length), manifest);
        if (!(event instanceof MetadataEvent metadata)) {
          throw new IOException("'" + manifest + "' is not an event");
        }
        events.add(metadata);
      }
    }
    return events;
  }

  /**
   * Reads a whole image.
   *
   * @throws IOException if the bytes are invalid
   */
  static ClusterImage readImage(byte[] bytes) throws IOException {
    return (ClusterImage) FORMAT.fromBinary(bytes, IMAGE);
  }
}
