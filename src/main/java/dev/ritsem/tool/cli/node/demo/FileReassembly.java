package dev.ritsem.tool.cli.node.demo;

import dev.ritsem.base.Sha256;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The consumer's side: checks that the chunks of each file arrive in order and once, and computes
 * the checksum. Used by one thread at a time.
 */
final class FileReassembly {
  private static final int FAULTS_MAX = 20;

  private final Map<String, OpenFile> open = new HashMap<>();
  private final Map<String, String> digests = new HashMap<>();
  private final List<String> faults = new ArrayList<>();
  private final Histogram latencyNanos;
  private long records;
  private long bytes;

  /**
   * @param latencyNanos takes the time from sending to reading of each chunk
   */
  FileReassembly(Histogram latencyNanos) {
    this.latencyNanos = latencyNanos;
  }

  private static final class OpenFile {
    private final MessageDigest digest = Sha256.newDigest();
    private long nextChunk;
  }

  /** Takes the next chunk of some file. */
  void accept(ChunkRecord chunk, long nowNanos) {
    records++;
    bytes += chunk.bytes().length();
    latencyNanos.recordValue(
        Math.min(
            Math.max(0, nowNanos - chunk.sentNanos()), latencyNanos.getHighestTrackableValue()));
    OpenFile file = open.computeIfAbsent(chunk.label(), label -> new OpenFile());
    if (chunk.number() != file.nextChunk && faults.size() < FAULTS_MAX) {
      faults.add(
          "%s: chunk %s instead of %s".formatted(chunk.label(), chunk.number(), file.nextChunk));
    }
    file.nextChunk = chunk.number() + 1;
    file.digest.update(chunk.bytes().asByteBuffer());
    if (chunk.end()) {
      digests.put(chunk.label(), HexFormat.of().formatHex(file.digest.digest()));
      open.remove(chunk.label());
    }
  }

  /** How many files are complete. */
  int completed() {
    return digests.size();
  }

  long records() {
    return records;
  }

  long bytes() {
    return bytes;
  }

  /**
   * The differences; empty if all files are there and unchanged.
   *
   * @param sent SHA-256 of the files that were read, by label
   */
  List<String> faults(Map<String, String> sent) {
    List<String> all = new ArrayList<>(faults);
    sent.forEach((label, digest) -> {
      String received = digests.get(label);
      if (received == null) {
        all.add(label + ": not received");
      } else if (!received.equals(digest)) {
        all.add("%s: SHA-256 is %s, expected %s".formatted(label, received, digest));
      }
    });
    digests.keySet().stream()
        .filter(label -> !sent.containsKey(label))
        .forEach(label -> all.add(label + ": received, but never sent"));
    return all;
  }
}
