package dev.ritsem.broker.metadata.publishing;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with a broker's last image, for its owner only, because it has the keys of users. With
 * it the broker can open its logs before it reaches the controller. It is only a cache: a missing
 * or corrupt file delays the start.
 *
 * <p>Format, big-endian: magic, format version, CRC-32C of the content, its length, the content.
 */
public final class ImageFile {
  private static final Logger log = LoggerFactory.getLogger(ImageFile.class);
  private static final String NAME = "ritsem-image";
  private static final int MAGIC = 0x5249_4D47;
  private static final int FORMAT = 1;
  private static final int HEADER_BYTES = 16;
  private static final int PART_BYTES = 64 * 1024;

  private final Disk disk;
  private final Path file;
  private final Path temporary;

  /**
   * @param directory one of the broker's log directories, always the same
   */
  public ImageFile(Disk disk, Path directory) {
    this.disk = disk;
    this.file = directory.resolve(NAME);
    this.temporary = directory.resolve(NAME + ".tmp");
  }

  public boolean exists() throws IOException {
    return disk.exists(file);
  }

  /**
   * Reads the image, if there is one of this cluster.
   *
   * @param clusterId of this broker's data directories
   */
  public Optional<ClusterImage> read(String clusterId) {
    try {
      if (!disk.exists(file)) {
        return Optional.empty();
      }
      disk.closeToOthers(file);
      ClusterImage image = ImageTransfer.readImage(content());
      if (!image.clusterId().equals(clusterId)) {
        log.warn("Metadata image {} belongs to cluster {}; ignoring it", file, image.clusterId());
        return Optional.empty();
      }
      return Optional.of(image);
    } catch (IOException | IllegalStateException | IllegalArgumentException e) {
      log.warn(
          "Metadata image {} cannot be read ({}); waiting for an image from the controller",
          file,
          e.getMessage());
      return Optional.empty();
    }
  }

  /** Replaces the file atomically. */
  public void write(ClusterImage image) throws IOException {
    try (DiskFile target = disk.open(temporary)) {
      disk.closeToOthers(temporary);
      target.truncate(0);
      ImageContentStream content = new ImageContentStream(target);
      MetadataSubjects.FORMAT.write(image, new BufferedOutputStream(content, PART_BYTES));
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putInt(MAGIC).putInt(FORMAT);
      target.write(header.putInt((int) content.crc.getValue()).putInt(content.size).flip(), 0);
      target.force();
    }
    disk.rename(temporary, file);
  }

  /** Writes the content behind the header. */
  private static final class ImageContentStream extends OutputStream {
    private final DiskFile target;
    private final CRC32C crc = new CRC32C();
    private int size;

    ImageContentStream(DiskFile target) {
      this.target = target;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      target.write(ByteBuffer.wrap(source, offset, length), (long) HEADER_BYTES + size);
      crc.update(source, offset, length);
      size += length;
    }
  }

  private byte[] content() throws IOException {
    try (DiskFile source = disk.openForReading(file)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(source.size()));
      source.read(bytes, 0);
      bytes.flip();
      if (bytes.remaining() < HEADER_BYTES || bytes.getInt() != MAGIC || bytes.getInt() != FORMAT) {
        throw new IOException("unknown image format");
      }
      int checksum = bytes.getInt();
      int length = bytes.getInt();
      if (length != bytes.remaining()) {
        throw new IOException(
            "%s bytes of content instead of %s".formatted(bytes.remaining(), length));
      }
      byte[] content = new byte[length];
      bytes.get(content);
      if (checksum(content) != checksum) {
        throw new IOException("checksum mismatch");
      }
      return content;
    }
  }

  private static int checksum(byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(content);
    return (int) crc.getValue();
  }

  /** Renames the file, so that the node starts without an image. */
  public Path setAside() throws IOException {
    Path aside = file.resolveSibling("image-before-rebuild");
    disk.rename(file, aside);
    disk.forceDirectory(Objects.requireNonNull(file.getParent()));
    return aside;
  }
}
