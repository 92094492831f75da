package dev.ritsem.tool.cli.group;

import dev.ritsem.base.file.FileFaults;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Offsets in a file, one partition a line, as {@code --export} writes and {@code --from-file} reads
 * them: {@code topic,partition,offset} of one group, {@code group,topic,partition,offset} of many.
 */
final class OffsetFile {
  private static final int OF_ONE_GROUP = 3;
  private static final int OF_MANY_GROUPS = 4;

  private OffsetFile() {}

  /**
   * The lines of a file.
   *
   * @param onlyGroup the group of lines without one; empty if each line must have its own
   */
  static Map<String, Map<TopicPartition, Long>> read(Path file, String onlyGroup) {
    Map<String, Map<TopicPartition, Long>> offsets = new LinkedHashMap<>();
    try {
      int number = 0;
      for (String line : Files.readAllLines(file, StandardCharsets.UTF_8)) {
        number++;
        if (!line.isBlank()) {
          read(line, onlyGroup, offsets, file + " line " + number);
        }
      }
    } catch (IOException e) {
      throw new ToolException(
          ExitCode.USAGE,
          "cannot read " + file + ": " + FileFaults.find(e).orElse(e.toString()),
          e);
    }
    return offsets;
  }

  private static void read(
      String line, String onlyGroup, Map<String, Map<TopicPartition, Long>> offsets, String place) {
    String[] fields = line.trim().split(",", -1);
    boolean ofMany = fields.length == OF_MANY_GROUPS;
    if (!ofMany && (fields.length != OF_ONE_GROUP || onlyGroup.isEmpty())) {
      throw new ToolException(
          ExitCode.USAGE,
          "%s: '%s' is not %s"
              .formatted(
                  place,
                  line,
                  onlyGroup.isEmpty() ? "group,topic,partition,offset" : "topic,partition,offset"));
    }
    int first = ofMany ? 1 : 0;
    try {
      offsets
          .computeIfAbsent(ofMany ? fields[0].trim() : onlyGroup, name -> PartitionOrder.newMap())
          .put(
              new TopicPartition(fields[first].trim(), Integer.parseInt(fields[first + 1].trim())),
              Long.parseLong(fields[first + 2].trim()));
    } catch (NumberFormatException e) {
      throw new ToolException(
          ExitCode.USAGE,
          "%s: partition and offset must be numbers: '%s'".formatted(place, line),
          e);
    }
  }

  /** One line. */
  static String line(String group, boolean ofMany, TopicPartition partition, long offset) {
    String rest = partition.topic() + "," + partition.partition() + "," + offset;
    return ofMany ? group + "," + rest : rest;
  }
}
