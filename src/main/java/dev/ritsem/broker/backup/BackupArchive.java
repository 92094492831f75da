package dev.ritsem.broker.backup;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.broker.backup.BackupEntry.Stored;
import dev.ritsem.broker.tier.storage.ByteSource;
import dev.ritsem.broker.tier.storage.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;

/**
 * The objects of a backup. Its methods block, and are thread-safe. They throw a {@link
 * DamagedObject}, or else an {@link Unavailable} if the store fails.
 *
 * <pre>
 * generation-000001/entries/0000000042     a {@link BackupEntry}, as JSON in gzip
 * generation-000001/snapshots/42-WRITER-7  its {@link ClusterSnapshot}, likewise
 * generation-000001/data/42-WRITER-6       record batches
 * </pre>
 *
 * <p>A generation begins with a full copy, and needs no object of another one.
 */
public final class BackupArchive implements AutoCloseable {
  public static final String DATA = "data/";
  public static final String SNAPSHOTS = "snapshots/";
  private static final String ENTRIES = "entries/";
  private static final Pattern GENERATION = Pattern.compile("generation-(\\d{6,9})/");
  private static final Pattern ENTRY = Pattern.compile("\\d{10,18}");
  private static final int BUFFER_BYTES = 1 << 16;
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .disable(JsonParser.Feature.AUTO_CLOSE_SOURCE)
          .build();

  private final ObjectStore store;
  private final String location;

  /** The store has not done what was asked. */
  public static final class Unavailable extends BackupException {
    private static final long serialVersionUID = 1L;

    Unavailable(String message, Throwable cause) {
      super(message, cause);
    }
  }

  private interface Access<T> {
    T run() throws RemoteStorageException, IOException;
  }

  /**
   * @param location names the store to people
   */
  public BackupArchive(ObjectStore store, String location) {
    this.store = store;
    this.location = location;
  }

  public String location() {
    return location;
  }

  /** The full name of an object in a generation. */
  public static String nameOf(int generation, String name) {
    return String.format(Locale.ROOT, "generation-%06d/%s", generation, name);
  }

  /** The full name of an entry. */
  public static String nameOf(int generation, long entry) {
    return nameOf(generation, String.format(Locale.ROOT, "%s%010d", ENTRIES, entry));
  }

  /** Their numbers, ascending. One that is being deleted may have no entries. */
  public List<Integer> generations() {
    return list("").stream()
        .map(folder -> GENERATION.matcher(folder.name()))
        .filter(Matcher::matches)
        .map(found -> Integer.valueOf(found.group(1)))
        .sorted()
        .toList();
  }

  /** The entries that a generation has now. */
  public Generation generation(int number) {
    NavigableMap<Long, Long> sizes = new TreeMap<>();
    for (ObjectStore.Listed one : list(nameOf(number, ENTRIES))) {
      if (ENTRY.matcher(one.name()).matches()) {
        sizes.put(Long.valueOf(one.name()), one.sizeInBytes());
      }
    }
    return new Generation(number, sizes);
  }

  /** A listing of a generation. */
  public final class Generation {
    private final int number;
    private final NavigableMap<Long, Long> sizes;

    private Generation(int number, NavigableMap<Long, Long> sizes) {
      this.number = number;
      this.sizes = sizes;
    }

    public int number() {
      return number;
    }

    /** The highest number of an entry; 0 without one. */
    public long lastEntry() {
      return sizes.isEmpty() ? 0 : sizes.lastKey();
    }

    /** Reads an entry. */
    public BackupEntry entry(long entry) {
      String name = nameOf(number, entry);
      Long size = sizes.get(entry);
      if (size == null) {
        throw new DamagedObject(name, "is missing");
      }
      BackupEntry found = decode(name, size, BackupEntry.class);
      if (found.format() > BackupEntry.FORMAT) {
        throw new BackupException(
            "%s has format %s, which needs a newer release of Ritsem"
                .formatted(name, found.format()));
      }
      if (found.generation() != number || found.number() != entry) {
        throw new DamagedObject(name, "has the content of another object");
      }
      return found;
    }

    /** The same; empty if it is damaged. */
    public Optional<BackupEntry> intactEntry(long entry) {
      try {
        return Optional.of(entry(entry));
      } catch (DamagedObject e) {
        return Optional.empty();
      }
    }

    /** The entries that are not damaged, the newest first. They are read when needed. */
    public Stream<BackupEntry> newestFirst() {
      return sizes.descendingKeySet().stream().map(this::intactEntry).flatMap(Optional::stream);
    }
  }

  /** Reads the snapshot of an entry. */
  public ClusterSnapshot snapshotOf(BackupEntry entry) {
    String name = nameOf(entry.generation(), entry.snapshot().name());
    Named found = decode(name, entry.snapshot().sizeInBytes(), Named.class);
    if (!name.equals(found.name())) {
      throw new DamagedObject(name, "has the content of another object");
    }
    return found.snapshot();
  }

  /** A snapshot, as it is stored. */
  record Named(String name, ClusterSnapshot snapshot) {}

  /** Reads a part of an object, by its full name. */
  public ByteBuffer read(String name, long position, int length) {
    return access(
        name,
        () -> {
          byte[] bytes = new byte[length];
          try (InputStream in = store.read(name, position, length)) {
            new DataInputStream(in).readFully(bytes);
          }
          return ByteBuffer.wrap(bytes);
        });
  }

  /** The checksum of gzip is verified before anything is parsed. */
  private <T> T decode(String name, long size, Class<T> type) {
    if (size == 0 || size > Integer.MAX_VALUE / 2) {
      throw new DamagedObject(name, "has %s bytes".formatted(size));
    }
    byte[] stored = read(name, 0, (int) size).array();
    try (InputStream checked = unzipped(stored);
        InputStream json = unzipped(stored)) {
      checked.transferTo(OutputStream.nullOutputStream());
      return JSON.readValue(json, type);
    } catch (IOException e) {
      throw new DamagedObject(name, "is incomplete or altered", e);
    }
  }

  private static InputStream unzipped(byte[] stored) throws IOException {
    return new GZIPInputStream(new ByteArrayInputStream(stored), BUFFER_BYTES);
  }

  private static ByteBuffer encode(Object value) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream zipped = new GZIPOutputStream(bytes, BUFFER_BYTES)) {
      JSON.writeValue(zipped, value);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write JSON", e);
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  /** Stores batches, one after the other. */
  public void put(int generation, String name, List<ByteBuffer> batches) {
    String full = nameOf(generation, name);
    var _ =
        access(
            full,
            () -> {
              store.put(full, ByteSource.join(batches.stream().map(ByteSource::wrap).toList()));
              return full;
            });
  }

  /** Stores a snapshot. */
  public Stored put(int generation, String name, ClusterSnapshot snapshot) {
    ByteBuffer bytes = encode(new Named(nameOf(generation, name), snapshot));
    put(generation, name, List.of(bytes));
    return new Stored(name, bytes.remaining());
  }

  /** Stores an entry, and may be repeated. Returns false if another writer has taken its number. */
  public boolean create(BackupEntry entry) {
    String name = nameOf(entry.generation(), entry.number());
    return access(name, () -> store.create(name, ByteSource.wrap(encode(entry))))
        || generation(entry.generation())
            .intactEntry(entry.number())
            .filter(entry::equals)
            .isPresent();
  }

  /**
   * Checks that the store accepts writes, and refuses a conditional one for a name that is taken.
   *
   * @param writer makes the name of the probe unique
   */
  public void probe(String writer) {
    String name = "probe-" + writer;
    boolean overwrites =
        access(
            name,
            () -> {
              store.put(name, ByteSource.of(new byte[1]));
              boolean isCreated = store.create(name, ByteSource.of(new byte[1]));
              store.delete(name, /* interrupted= */ false);
              return isCreated;
            });
    if (overwrites) {
      throw new BackupException(
          "%s ignores conditional writes (If-None-Match), so a second backup process could damage the backup"
              .formatted(location));
    }
  }

  /** Deletes a generation: its newest entry first, so that those that remain can be restored. */
  public void delete(int generation) {
    for (String folder : List.of(ENTRIES, SNAPSHOTS, DATA)) {
      String prefix = nameOf(generation, folder);
      List<String> names =
          list(prefix).stream()
              .map(one -> prefix + one.name())
              .sorted(Comparator.reverseOrder())
              .toList();
      for (String name : names) {
        var _ =
            access(
                name,
                () -> {
                  store.delete(name, /* interrupted= */ false);
                  return name;
                });
      }
    }
  }

  private List<ObjectStore.Listed> list(String folder) {
    return access(folder, () -> store.list(folder));
  }

  private <T> T access(String name, Access<T> access) {
    try {
      return access.run();
    } catch (RemoteStorageException | IOException e) {
      if (e instanceof RemoteResourceNotFoundException
          || e instanceof EOFException
          || e.getCause() instanceof RemoteResourceNotFoundException) {
        throw new DamagedObject(name, "is missing or incomplete", e);
      }
      throw new Unavailable("%s: %s".formatted(location, e.getMessage()), e);
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
