package dev.ritsem.broker.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Damages a file of a simulated disk in any way that a disk can. */
final class AnyFileDamage {
  private enum Kind {
    FLIPPED_BIT,
    TRUNCATED,
    ZEROED,
    EXTENDED,
    GARBAGE,
    LOST,
    BAD_SECTOR,
    MISDIRECTED_WRITE,
    LOST_WRITE
  }

  /** Whole entries of all three indexes, so that the size of the file stays plausible. */
  private static final int[] UNITS = {1, 8, 12, 34};

  private final SimulatedDisk disk;
  private final Random random;
  private final Map<Path, byte[]> earlier = new HashMap<>();

  AnyFileDamage(SimulatedDisk disk, Random random) {
    this.disk = disk;
    this.random = random;
  }

  /** Notes the content of files, to which a lost write or an operator returns them. */
  void remember(List<Path> files) {
    files.forEach(file -> earlier.put(file, content(file)));
  }

  /** Damages one of the files, and describes that. */
  String toOneOf(List<Path> files) {
    Path file = files.get(random.nextInt(files.size()));
    byte[] bytes = content(file);
    int unit = UNITS[random.nextInt(UNITS.length)];
    int at = random.nextInt(Math.max(1, bytes.length)) / unit * unit;
    Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
    switch (kind) {
      case FLIPPED_BIT -> disk.put(file, flipped(bytes, at));
      case TRUNCATED -> disk.put(file, Arrays.copyOf(bytes, at));
      case ZEROED -> {
        Arrays.fill(bytes, at, Math.min(bytes.length, at + 1 + random.nextInt(40)), (byte) 0);
        disk.put(file, bytes);
      }
      case EXTENDED -> {
        byte[] longer = noise(bytes.length + unit * random.nextInt(8));
        System.arraycopy(bytes, 0, longer, 0, bytes.length);
        disk.put(file, longer);
      }
      case GARBAGE -> disk.put(file, noise(bytes.length));
      case LOST -> disk.lose(file);
      case BAD_SECTOR -> breakSector(file, at);
      case MISDIRECTED_WRITE -> disk.put(file, content(similarTo(file, files)));
      case LOST_WRITE -> disk.put(file, earlier.getOrDefault(file, new byte[0]));
    }
    return "%s: %s at %d".formatted(file.getFileName(), kind, at);
  }

  private byte[] flipped(byte[] bytes, int at) {
    if (bytes.length > 0) {
      bytes[at] ^= (byte) (1 << random.nextInt(8));
    }
    return bytes;
  }

  private byte[] noise(int length) {
    byte[] noise = new byte[length];
    random.nextBytes(noise);
    return noise;
  }

  /** A file with the same format is the hardest to tell from the right one. */
  private Path similarTo(Path file, List<Path> files) {
    String ending = file.toString().substring(file.toString().length() - ".index".length());
    List<Path> similar = new ArrayList<>(files);
    similar.removeIf(other -> !other.toString().endsWith(ending));
    return similar.get(random.nextInt(similar.size()));
  }

  private void breakSector(Path file, int at) {
    try {
      disk.breakSector(file, at);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] content(Path file) {
    try {
      return disk.content(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
