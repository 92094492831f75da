package dev.ritsem.broker.metadata.image;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import dev.ritsem.base.BrokerId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The binary format of images and events, in the journal, in snapshots and between nodes: CBOR maps
 * with a manifest that names type and version. Released formats stay readable: fields may be added,
 * because older versions skip unknown ones; any other change needs a new manifest.
 */
public final class ImageFormat {
  /** The manifest of an image. */
  public static final String IMAGE = "image-1";

  private final CBORFactory cbor = new CBORFactory();
  private final Map<String, ImagePart<?>> parts = new HashMap<>();
  private final List<ImagePart<?>> inOrder;
  private final Map<Class<?>, EventFormat<?>> byType = new HashMap<>();
  private final Map<String, EventFormat<?>> byManifest = new HashMap<>();

  /**
   * @param parts all parts of an image, in the order in which they are written
   */
  public ImageFormat(List<ImagePart<?>> parts) {
    this.inOrder = List.copyOf(parts);
    ClusterEvent.FORMATS.forEach(this::add);
    for (ImagePart<?> part : parts) {
      this.parts.put(part.field(), part);
      part.events().forEach(this::add);
    }
  }

  private void add(EventFormat<?> format) {
    byType.put(format.type(), format);
    if (byManifest.put(format.manifest(), format) != null) {
      throw new IllegalStateException("two events have the manifest " + format.manifest());
    }
  }

  /** The manifest of an image or event. */
  public String manifest(Object object) {
    return object instanceof ClusterImage ? IMAGE : format(object).manifest();
  }

  public byte[] write(Object object) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      write(object, bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
    return bytes.toByteArray();
  }

  /** Writes an image or an event without a copy in memory, and closes the stream. */
  public void write(Object object, OutputStream target) throws IOException {
    try (JsonGenerator out = cbor.createGenerator(target)) {
      if (object instanceof ClusterImage image) {
        writeImage(image, out);
      } else {
        format(object).format().write(object, out);
      }
    }
  }

  /** The number of bytes that an image is written with. */
  public long sizeOf(ClusterImage image) {
    ByteCount count = new ByteCount();
    try {
      write(image, count);
    } catch (IOException e) {
      throw new UncheckedIOException("counting bytes failed", e);
    }
    return count.bytes;
  }

  private static final class ByteCount extends OutputStream {
    private long bytes;

    @Override
    public void write(int one) {
      bytes++;
    }

    @Override
    public void write(byte[] source, int offset, int length) {
      bytes += length;
    }
  }

  private EventFormat<?> format(Object object) {
    EventFormat<?> format = byType.get(object.getClass());
    if (format == null) {
      throw new IllegalArgumentException("neither event nor image: " + object.getClass());
    }
    return format;
  }

  /**
   * Reads an image or an event.
   *
   * @throws IOException if the manifest is unknown or the bytes are invalid
   */
  public Object read(byte[] bytes, String manifest) throws IOException {
    RecordFormats.Reader reader = reader(manifest);
    if (reader == null) {
      throw new IOException(
          ("The metadata has an entry '%s' that this version cannot read: it was written by a later"
                  + " version")
              .formatted(manifest));
    }
    try (JsonParser in = cbor.createParser(bytes)) {
      in.nextToken();
      return reader.read(in);
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException(
          "invalid metadata entry of %s bytes, type '%s': %s"
              .formatted(bytes.length, manifest, e.getMessage()),
          e);
    }
  }

  private RecordFormats.@Nullable Reader reader(String manifest) {
    if (manifest.equals(IMAGE)) {
      return this::readImage;
    }
    EventFormat<?> format = byManifest.get(manifest);
    return format == null ? null : format.format()::read;
  }

  private void writeImage(ClusterImage image, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeNumberField("version", image.version());
    out.writeStringField("clusterId", image.clusterId());
    BrokerId controller = image.controllerId();
    if (controller != null) {
      out.writeNumberField("controllerId", controller.value());
    }
    out.writeNumberField("controllerEpoch", image.controllerEpoch());
    for (ImagePart<?> part : inOrder) {
      part.writeOf(image, out);
    }
    out.writeEndObject();
  }

  private ClusterImage readImage(JsonParser in) throws IOException {
    long version = 0;
    String clusterId = null;
    BrokerId controllerId = null;
    int controllerEpoch = 0;
    ClusterImage image = ClusterImage.EMPTY;
    RecordFormats.expect(JsonToken.START_OBJECT, in);
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String field = in.currentName();
      in.nextToken();
      switch (field) {
        case "version" -> version = in.getLongValue();
        case "clusterId" -> clusterId = RecordFormats.text(in);
        case "controllerId" -> controllerId = new BrokerId(in.getIntValue());
        case "controllerEpoch" -> controllerEpoch = in.getIntValue();
        default -> {
          ImagePart<?> part = parts.get(field);
          if (part == null) {
            in.skipChildren();
          } else {
            image = part.readInto(image, in);
          }
        }
      }
    }
    if (clusterId == null) {
      throw new IOException("field 'clusterId' is missing");
    }
    return image.at(version, clusterId, controllerId, controllerEpoch);
  }
}
