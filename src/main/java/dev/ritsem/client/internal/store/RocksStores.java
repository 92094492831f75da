package dev.ritsem.client.internal.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Stores on disk, as key ranges of one RocksDB database, so that memory use does not grow with the
 * number of tasks. The database has no write-ahead log: a crash loses the latest batches, which the
 * changelog restores.
 */
public final class RocksStores implements Stores {
  private static final int BLOOM_BITS_PER_KEY = 10;

  private final Path directory;
  private final RocksDB database;
  private final WriteOptions unlogged;

  /** An abandoned graph may still be reading, and using a closed database would crash the JVM. */
  private final ReadWriteLock closing = new ReentrantReadWriteLock();

  private interface Access<T> {
    T run() throws RocksDBException;
  }

  /**
   * Opens or creates the database.
   *
   * @param memoryBytes half for the block cache, and half for two write buffers
   */
  public RocksStores(Path directory, long memoryBytes) {
    this.directory = directory;
    RocksDB.loadLibrary();
    try (LRUCache cache = new LRUCache(memoryBytes / 2);
        BloomFilter filter = new BloomFilter(BLOOM_BITS_PER_KEY);
        Options options = new Options()) {
      Files.createDirectories(directory);
      options
          .setCreateIfMissing(true)
          .setWriteBufferSize(memoryBytes / 4)
          .setKeepLogFileNum(2)
          .setCompressionType(CompressionType.LZ4_COMPRESSION)
          .setTableFormatConfig(
              new BlockBasedTableConfig()
                  .setBlockCache(cache)
                  .setFilterPolicy(filter)
                  .setCacheIndexAndFilterBlocks(true)
                  .setPinL0FilterAndIndexBlocksInCache(true));
      this.database = RocksDB.open(options, directory.toString());
    } catch (RocksDBException | IOException e) {
      throw failure(e);
    }
    this.unlogged = new WriteOptions().setDisableWAL(true);
  }

  @Override
  public Store open(String name) {
    return new Range(name);
  }

  private <T> T access(Access<T> access) {
    closing.readLock().lock();
    try {
      if (!database.isOwningHandle()) {
        throw new IllegalStateException("The state store in %s is closed".formatted(directory));
      }
      return access.run();
    } catch (RocksDBException e) {
      throw failure(e);
    } finally {
      closing.readLock().unlock();
    }
  }

  private KafkaException failure(Exception cause) {
    return new StoreException(
        "Cannot use the state store in %s: %s. Each instance needs its own state.dir. If the store is corrupt, delete the directory; the changelog restores it."
            .formatted(directory, cause),
        cause);
  }

  @Override
  public void close() {
    closing.writeLock().lock();
    try (unlogged) {
      database.closeE();
    } catch (RocksDBException e) {
      throw failure(e);
    } finally {
      closing.writeLock().unlock();
    }
  }

  private final class Range implements Store {
    private final byte[] prefix;
    private final byte[] end;

    Range(String name) {
      this.prefix = (name + "\0").getBytes(StandardCharsets.UTF_8);
      this.end = (name + "\1").getBytes(StandardCharsets.UTF_8);
    }

    private byte[] prefixed(byte[] key) {
      return ByteBuffer.allocate(prefix.length + key.length).put(prefix).put(key).array();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      return access(() -> database.get(prefixed(key)));
    }

    @Override
    public List<byte[]> keys(byte[] from, byte[] to, int limit) {
      return access(() -> scan(from, to, limit));
    }

    private List<byte[]> scan(byte[] from, byte[] to, int limit) throws RocksDBException {
      List<byte[]> keys = new ArrayList<>();
      try (Slice bound = new Slice(prefixed(to));
          ReadOptions options = new ReadOptions().setIterateUpperBound(bound);
          RocksIterator entries = database.newIterator(options)) {
        for (entries.seek(prefixed(from));
            entries.isValid() && keys.size() < limit;
            entries.next()) {
          byte[] key = entries.key();
          keys.add(Arrays.copyOfRange(key, prefix.length, key.length));
        }
        entries.status();
      }
      return keys;
    }

    @Override
    public void apply(StoreChanges changes) {
      access(() -> {
        try (WriteBatch batch = new WriteBatch()) {
          for (var change : changes.entries.entrySet()) {
            if (change.getValue() == null) {
              batch.delete(prefixed(change.getKey()));
            } else {
              batch.put(prefixed(change.getKey()), change.getValue());
            }
          }
          database.write(unlogged, batch);
        }
        return this;
      });
    }

    @Override
    public void clear() {
      access(() -> {
        database.deleteRange(unlogged, prefix, end);
        return this;
      });
    }
  }
}
