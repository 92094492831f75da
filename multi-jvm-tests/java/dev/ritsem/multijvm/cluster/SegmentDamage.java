package dev.ritsem.multijvm.cluster;

import dev.ritsem.multijvm.RealNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** What a failing disk does to a random segment of a topic on one node. */
final class SegmentDamage {
  private static final int BLOCK_BYTES = 4096;

  private SegmentDamage() {}

  /**
   * Flips a bit or zeroes a block in the first half of the file, which no reader at the log end has
   * in memory.
   */
  static void overwrite(RealNode node, String topic, Random random) {
    Path segment = segment(node, topic, random);
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      long half = file.length() / 2;
      if (half == 0) {
        return;
      }
      long position = random.nextLong(half);
      file.seek(position);
      byte[] damage =
          random.nextBoolean()
              ? new byte[] {(byte) (file.read() ^ (1 << random.nextInt(Byte.SIZE)))}
              : new byte[(int) Math.min(BLOCK_BYTES, half - position)];
      file.seek(position);
      file.write(damage);
      System.out.printf("SegmentDamage: %d bytes at %d of %s%n", damage.length, position, segment);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Overwrites, cuts or removes a segment of a node that is down. */
  static void any(RealNode node, String topic, Random random) {
    int kind = random.nextInt(3);
    if (kind == 0) {
      overwrite(node, topic, random);
      return;
    }
    Path segment = segment(node, topic, random);
    System.out.printf("SegmentDamage: %s is %s%n", segment, kind == 1 ? "cut" : "removed");
    try {
      if (kind == 1) {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
          file.setLength(random.nextLong(file.length() + 1));
        }
      } else {
        Files.delete(segment);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path segment(RealNode node, String topic, Random random) {
    try (Stream<Path> directories = Files.list(node.logDirectory());
        Stream<Path> files =
            Files.list(
                pick(
                    directories.filter(
                        path -> path.getFileName().toString().matches(topic + "-\\d+")),
                    random))) {
      return pick(files.filter(path -> path.toString().endsWith(".log")), random);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path pick(Stream<Path> paths, Random random) {
    List<Path> all = paths.sorted().toList();
    return all.get(random.nextInt(all.size()));
  }
}
