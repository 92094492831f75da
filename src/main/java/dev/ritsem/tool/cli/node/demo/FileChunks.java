package dev.ritsem.tool.cli.node.demo;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Files as a stream of chunks, with the checksum of each file. */
final class FileChunks {
  private final List<DemoFile> files;
  private final int rounds;
  private final int chunkBytes;
  private final Map<String, String> digests = new ConcurrentHashMap<>();

  /**
   * @param rounds how many times each file is streamed, each time as a separate file
   * @param chunkBytes maximum size of a chunk
   */
  FileChunks(List<DemoFile> files, int rounds, int chunkBytes) {
    this.files = List.copyOf(files);
    this.rounds = rounds;
    this.chunkBytes = chunkBytes;
  }

  /**
   * A file to stream.
   *
   * @param name shown in the report
   */
  record DemoFile(Path path, String name, long bytes) {}

  /** How many labels will end. */
  int count() {
    return files.size() * rounds;
  }

  /** The SHA-256 of each file in hexadecimal, by label; complete after the stream. */
  Map<String, String> digests() {
    return digests;
  }

  /** The chunks of all files, each file followed by its end. */
  Source<ChunkRecord, NotUsed> source() {
    return Source.unfoldResource(
        () -> new ChunkReader(files, rounds, chunkBytes, digests),
        ChunkReader::read,
        ChunkReader::close);
  }
}
