package dev.ritsem.node.internal.takeover;

import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CheckpointFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.kraft.KraftRelease;
import dev.ritsem.broker.metadata.kraft.KraftSnapshotId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The metadata that one node has written for Apache Kafka, in a file that the operator copies to
 * the other nodes that keep the metadata: a line that names the cluster and the snapshot, then the
 * snapshot.
 */
record ReleasedMetadata(String clusterId, KraftSnapshotId id, ByteBuffer snapshot) {
  /** The name of the file in the first log directory; Kafka ignores it. */
  static final String FILE_NAME = "ritsem-metadata-for-kafka";

  private static final int LINE_BYTES_MAX = 200;

  /** Writes the file; it has the keys of SCRAM users. */
  void write(Disk disk, Path directory) throws IOException {
    byte[] line =
        "%s %s %s %s\n"
            .formatted(FILE_NAME, clusterId, id.fileName(), checksum(id))
            .getBytes(StandardCharsets.US_ASCII);
    ByteBuffer content = ByteBuffer.allocate(line.length + snapshot.remaining());
    content.put(line).put(snapshot.duplicate()).flip();
    AtomicFile.replaceSecretly(disk, directory.resolve(FILE_NAME), content);
  }

  /**
   * Reads the file.
   *
   * @throws ReleaseRefusedException if it is another file, or damaged
   */
  static ReleasedMetadata read(Disk disk, Path file) throws IOException {
    ByteBuffer content = AtomicFile.read(disk, file);
    int end = 0;
    while (end < Math.min(content.limit(), LINE_BYTES_MAX) && content.get(end) != '\n') {
      end++;
    }
    String[] line =
        StandardCharsets.US_ASCII.decode(content.slice(0, end)).toString().split(" ", -1);
    KraftSnapshotId id = line.length == 4 ? KraftSnapshotId.ofFile(line[2]) : null;
    if (id == null || !line[0].equals(FILE_NAME)) {
      throw new ReleaseRefusedException(
          "%s is not the %s file of a released node".formatted(file, FILE_NAME));
    }
    ByteBuffer snapshot = content.position(Math.min(end + 1, content.limit())).slice();
    if (!line[3].equals(checksum(id)) || !KraftRelease.isComplete(snapshot)) {
      throw new ReleaseRefusedException("%s is corrupt; copy it again".formatted(file));
    }
    return new ReleasedMetadata(line[1], id, snapshot);
  }

  /** The ID decides whether a node gives up its own metadata for these. */
  private static String checksum(KraftSnapshotId id) {
    return Long.toHexString(
        CheckpointFile.checksum(StandardCharsets.US_ASCII.encode(id.fileName())));
  }
}
