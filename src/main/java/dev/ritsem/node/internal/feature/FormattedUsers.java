package dev.ritsem.node.internal.feature;

import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * The users that {@code kafka-storage format --add-scram} has written into a log directory: a log
 * of the first metadata records of Kafka's controller, of which only the credentials are read.
 */
final class FormattedUsers {
  static final String FILE_NAME = "bootstrap.checkpoint";

  /** Where the same records are since Kafka 4.4 (KIP-1170). */
  static final String SNAPSHOT = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

  /** The api key of Kafka's UserScramCredentialRecord. */
  private static final int USER_SCRAM_CREDENTIAL = 11;

  private FormattedUsers() {}

  /**
   * Reads the users in the first of these directories that has the file.
   *
   * @throws IOException if the file is damaged
   */
  static List<ScramRecord> in(List<Path> directories) throws IOException {
    List<Path> files =
        directories.stream()
            .flatMap(directory -> Stream.of(FILE_NAME, SNAPSHOT).map(directory::resolve))
            .toList();
    for (Path file : files) {
      if (Files.exists(file)) {
        try {
          return read(ByteBuffer.wrap(Files.readAllBytes(file)));
        } catch (RuntimeException damaged) {
          throw new IOException(file + " is corrupt", damaged);
        }
      }
    }
    return List.of();
  }

  private static List<ScramRecord> read(ByteBuffer log) {
    List<ScramRecord> users = new ArrayList<>();
    for (int at = 0; at < log.limit(); ) {
      RecordBatch batch = RecordBatch.at(log, at);
      if (!batch.hasValidCrc()) {
        throw new IllegalArgumentException("checksum mismatch at byte " + at);
      }
      if (!batch.isControl()) {
        try (RecordIterator records = RecordIterator.over(batch)) {
          records.forEachRemaining(record -> addTo(users, record));
        }
      }
      at += batch.sizeInBytes();
    }
    return users;
  }

  private static void addTo(List<ScramRecord> users, LogRecord record) {
    ByteBuffer value = record.value();
    if (value == null) {
      return;
    }
    ByteBufferAccessor in = new ByteBufferAccessor(value.duplicate());
    in.readUnsignedVarint(); // version of this frame
    if (in.readUnsignedVarint() != USER_SCRAM_CREDENTIAL) {
      return;
    }
    in.readUnsignedVarint(); // version of the record
    users.add(
        new ScramRecord(
            in.readString(in.readUnsignedVarint() - 1),
            ScramMechanism.fromType(in.readByte()).mechanismName(),
            base64(in),
            base64(in),
            base64(in),
            in.readInt()));
  }

  private static String base64(ByteBufferAccessor in) {
    return Base64.getEncoder().encodeToString(in.readArray(in.readUnsignedVarint() - 1));
  }
}
