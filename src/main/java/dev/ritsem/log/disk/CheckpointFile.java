package dev.ritsem.log.disk;

import dev.ritsem.model.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
 * hide records. The checksum has the form of an offset of a topic that cannot exist, so Kafka can
 * read the file and ignores that line. Files without a checksum were written by Kafka.
 */
public final class CheckpointFile {
  private static final String VERSION = "0";
  private static final String CHECKSUM = "#crc32c";

  /** The text of offsets per partition: topic, partition, offset. */
  public static String ofOffsets(Map<TopicPartition, Long> offsets) {
    List<String> lines = new ArrayList<>(offsets.size());
    offsets.forEach(
        (partition, offset) ->
            lines.add(partition.topic() + " " + partition.partition() + " " + offset));
    lines.add(CHECKSUM + " 0 " + checksum(lines));
    return text(lines);
  }

  /**
   * Reads offsets per partition.
   *
   * @throws CorruptFileException if the text is not one that {@link #ofOffsets} makes
   */
  public static Map<TopicPartition, Long> readOffsets(Disk disk, Path file) throws IOException {
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    String text = AtomicFile.readText(disk, file);
    if (text.isEmpty()) {
      // Kafka makes the file before it has offsets.
      return offsets;
    }
    List<String> checked = new ArrayList<>();
    for (String[] parts : lines(file, text, 3)) {
      long offset = number(file, parts[2]);
      if (!parts[0].equals(CHECKSUM)) {
        offsets.put(new TopicPartition(parts[0], smallNumber(file, parts[1])), offset);
        checked.add(String.join(" ", parts));
      } else if (offset != checksum(checked)) {
        throw new CorruptFileException(file, "checksum mismatch");
      }
    }
    return offsets;
  }

  private static long checksum(List<String> lines) {
    return checksum(ByteBuffer.wrap(String.join("\n", lines).getBytes(StandardCharsets.UTF_8)));
  }

  /** CRC-32C of the bytes from position to limit. */
  public static long checksum(ByteBuffer content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content.duplicate());
    return checksum.getValue();
  }

  /** The text of checksums per segment: base offset, CRC-32C. */
  public static String ofChecksums(Map<Long, Long> checksums) {
    List<String> lines = new ArrayList<>(checksums.size());
    checksums.forEach((baseOffset, checksum) -> lines.add(baseOffset + " " + checksum));
    return text(lines);
  }

  /**
   * Reads checksums per segment.
   *
   * @throws CorruptFileException if the text is not one that {@link #ofChecksums} makes
   */
  public static Map<Long, Long> readChecksums(Disk disk, Path file) throws IOException {
    Map<Long, Long> checksums = new TreeMap<>();
    for (String[] parts : readLines(disk, file, 2)) {
      checksums.put(number(file, parts[0]), number(file, parts[1]));
    }
    return checksums;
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
    return lines(file, AtomicFile.readText(disk, file), partsPerLine);
  }

  private static List<String[]> lines(Path file, String text, int partsPerLine) throws IOException {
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
          file, "expected %d lines but found %d".formatted(count, lines.size() - 2));
    }
    List<String[]> split = new ArrayList<>();
    for (String line : lines.subList(2, lines.size())) {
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
