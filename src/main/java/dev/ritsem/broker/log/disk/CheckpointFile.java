package dev.ritsem.broker.log.disk;

import dev.ritsem.base.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Kafka's checkpoint files: a version, the number of lines, and the lines, whose fields are
 * separated by blanks.
 *
 * <pre>
 *  0
 *  3
 *  topic-a 0 1234
 *  topic-b 7 99
 *  #crc32c 0 3190843710
 * </pre>
 *
 * <p>Offsets per partition end with a checksum of the lines before it, because a wrong digit could
 * hide records. It also covers the file's name, so that a misdirected write cannot turn high
 * watermarks into log start offsets. The checksum has the form of an offset of a topic that cannot
 * exist, so Kafka can read the file and ignores that line. Offsets without a checksum come from
 * Kafka.
 */
public final class CheckpointFile {
  private static final String VERSION = "0";
  private static final String CHECKSUM = "#crc32c";

  /** The text of a file with offsets per partition: topic, partition, offset. */
  public static String ofOffsets(Path file, Offsets offsets) {
    List<String> lines =
        offsets.byPartition().entrySet().stream()
            .map(
                one -> one.getKey().topic() + " " + one.getKey().partition() + " " + one.getValue())
            .toList();
    return offsets.isChecked() ? checkedText(file, lines) : text(lines);
  }

  /**
   * The contents of a file with offsets per partition.
   *
   * @param isChecked false for a file of Kafka, or one whose checksum damage has removed
   */
  public record Offsets(Map<TopicPartition, Long> byPartition, boolean isChecked) {}

  /**
   * Reads offsets per partition.
   *
   * @throws CorruptFileException if the text is not one that {@link #ofOffsets} or Kafka makes
   */
  public static Offsets readOffsets(Disk disk, Path file) throws IOException {
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    String text = AtomicFile.readDerivedText(disk, file);
    if (text.isEmpty()) {
      // Kafka makes the file before it has offsets.
      return new Offsets(offsets, false);
    }
    List<String> lines = lines(file, text);
    // No topic name has the first character of the checksum, and only Kafka writes no checksum.
    boolean isKafkas = text.indexOf(CHECKSUM.charAt(0)) < 0 && !hadChecksum(disk, file, lines);
    for (String[] parts : split(file, isKafkas ? lines : withoutChecksum(file, lines), 3)) {
      offsets.put(
          new TopicPartition(parts[0], smallNumber(file, parts[1])), number(file, parts[2]));
    }
    return new Offsets(offsets, !isKafkas);
  }

  /** Whether a line resembles the checksum, and names no partition in the file's directory. */
  private static boolean hadChecksum(Disk disk, Path file, List<String> lines) throws IOException {
    for (String line : lines) {
      if (resemblesChecksum(line)) {
        String name = line.substring(0, Math.max(0, line.lastIndexOf(' '))).replace(' ', '-');
        Path directory = Objects.requireNonNull(file.getParent());
        if (disk.list(directory).stream().noneMatch(entry -> entry.name().equals(name))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether a line begins like the checksum, except for up to two damaged characters. */
  private static boolean resemblesChecksum(String line) {
    String start = CHECKSUM + " 0 ";
    return line.length() > start.length()
        && IntStream.range(0, start.length()).filter(i -> line.charAt(i) != start.charAt(i)).count()
            <= 2;
  }

  /** The text of a file with these lines and their checksum. */
  public static String checkedText(Path file, List<String> lines) {
    List<String> checked = new ArrayList<>(lines);
    checked.add(checksumLine(file, lines));
    return text(checked);
  }

  /**
   * Reads the fields of each line before the checksum.
   *
   * @throws CorruptFileException if the text is not one that {@link #checkedText} makes
   */
  public static List<String[]> readChecked(Disk disk, Path file, int partsPerLine)
      throws IOException {
    List<String> lines = lines(file, AtomicFile.readDerivedText(disk, file));
    return split(file, withoutChecksum(file, lines), partsPerLine);
  }

  private static List<String> withoutChecksum(Path file, List<String> lines) throws IOException {
    List<String> checked = lines.subList(0, Math.max(0, lines.size() - 1));
    if (lines.isEmpty() || !lines.get(checked.size()).equals(checksumLine(file, checked))) {
      throw new CorruptFileException(file, "checksum mismatch");
    }
    return checked;
  }

  private static String checksumLine(Path file, List<String> lines) {
    String content = file.getFileName() + "\n" + String.join("\n", lines);
    return CHECKSUM + " 0 " + checksum(ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
  }

  /** CRC-32C of the bytes from position to limit. */
  public static long checksum(ByteBuffer content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content.duplicate());
    return checksum.getValue();
  }

  /** The text of a file with these lines. */
  public static String text(List<String> lines) {
    StringBuilder text = new StringBuilder(VERSION).append('\n').append(lines.size()).append('\n');
    lines.forEach(line -> text.append(line).append('\n'));
    return text.toString();
  }

  /**
   * Reads the fields of each line.
   *
   * @throws CorruptFileException if the text is not one that {@link #text} makes
   */
  public static List<String[]> readLines(Disk disk, Path file, int partsPerLine)
      throws IOException {
    return split(file, lines(file, AtomicFile.readDerivedText(disk, file)), partsPerLine);
  }

  private static List<String> lines(Path file, String text) throws IOException {
    if (!text.endsWith("\n")) {
      throw new CorruptFileException(file, "its last line is truncated");
    }
    List<String> lines = text.lines().toList();
    if (lines.size() < 2 || !lines.get(0).trim().equals(VERSION)) {
      throw new CorruptFileException(file, "it does not begin with version " + VERSION);
    }
    long count = number(file, lines.get(1));
    if (count != lines.size() - 2) {
      throw new CorruptFileException(
          file, "expected %s lines but found %s".formatted(count, lines.size() - 2));
    }
    return lines.subList(2, lines.size());
  }

  private static List<String[]> split(Path file, List<String> lines, int partsPerLine)
      throws IOException {
    List<String[]> split = new ArrayList<>();
    for (String line : lines) {
      String[] parts = line.trim().split("\\s+", -1);
      if (parts.length != partsPerLine) {
        throw new CorruptFileException(file, "the line '" + line + "' is malformed");
      }
      split.add(parts);
    }
    return split;
  }

  /** A field with an int that is not negative. */
  public static int smallNumber(Path file, String text) throws IOException {
    long number = number(file, text);
    if (number > Integer.MAX_VALUE) {
      throw new CorruptFileException(file, "'" + text + "' is too large");
    }
    return (int) number;
  }

  /** A field with a long that is not negative. */
  public static long number(Path file, String text) throws IOException {
    try {
      long number = Long.parseLong(text.trim());
      if (number >= 0) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw new CorruptFileException(file, "'" + text + "' is not a number");
    }
    throw new CorruptFileException(file, "'" + text + "' is negative");
  }

  private CheckpointFile() {}
}
