package dev.ritsem.broker.backup.write;

import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupEntry.Chunk;
import dev.ritsem.broker.backup.BackupEntry.DataObject;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Collects batches into objects, and uploads a few at a time. For one thread. */
final class DataUploads {
  private static final int OBJECT_BYTES = 8 << 20;
  private static final int UPLOADS_MAX = 3;

  private final BackupParts parts;
  private final int generation;
  private final Supplier<String> names;
  private final Deque<CompletableFuture<?>> uploads = new ArrayDeque<>();
  private final List<DataObject> objects = new ArrayList<>();
  private final List<Chunk> chunks = new ArrayList<>();
  private final List<ByteBuffer> batches = new ArrayList<>();
  private int sizeInBytes;

  /** A buffer also has the batches that follow the point. */
  private long heldBytes;

  private int unlistedChunks;

  DataUploads(BackupParts parts, int generation, Supplier<String> names) {
    this.parts = parts;
    this.generation = generation;
    this.names = names;
  }

  void add(PartitionCopyCore.Taken taken) {
    ByteBuffer bytes = taken.batches();
    if (heldBytes + bytes.capacity() > OBJECT_BYTES) {
      upload();
    }
    chunks.add(
        new Chunk(
            taken.copy(),
            taken.fromOffset(),
            taken.nextOffset(),
            sizeInBytes,
            bytes.remaining(),
            Chunk.crcOf(bytes),
            taken.oldestMs()));
    batches.add(bytes);
    sizeInBytes += bytes.remaining();
    heldBytes += bytes.capacity();
    unlistedChunks++;
  }

  /** How many chunks the next entry lists. */
  int unlistedChunks() {
    return unlistedChunks;
  }

  private void upload() {
    if (chunks.isEmpty()) {
      return;
    }
    awaitUploads(UPLOADS_MAX - 1);
    String name = BackupArchive.DATA + names.get();
    List<ByteBuffer> content = List.copyOf(batches);
    uploads.add(
        parts
            .threads()
            .start(() ->
                parts.persistently(() -> {
                  parts.archive().put(generation, name, content);
                  return name;
                })));
    objects.add(new DataObject(name, List.copyOf(chunks)));
    chunks.clear();
    batches.clear();
    sizeInBytes = 0;
    heldBytes = 0;
  }

  private void awaitUploads(int remaining) {
    while (uploads.size() > remaining) {
      var _ = parts.threads().join(uploads.remove());
    }
  }

  /** Returns the objects since the last call, when all of them are stored. */
  List<DataObject> finish() {
    upload();
    awaitUploads(0);
    List<DataObject> stored = List.copyOf(objects);
    objects.clear();
    unlistedChunks = 0;
    return stored;
  }
}
