package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.IdSource;
import dev.ritsem.broker.log.disk.Disk;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/** A {@link DirectoryStore} whose calls the simulation sees. */
public final class ObservedStore implements ObjectStore {
  /** Receives the name of an object after a call has succeeded. */
  public interface Listener {
    void stored(String name);

    void read(String name);

    void deleted(String name);
  }

  private final ObjectStore store;
  private final Listener listener;

  private ObservedStore(ObjectStore store, Listener listener) {
    this.store = store;
    this.listener = listener;
  }

  /**
   * The storage of a node whose logs are on one disk, with the objects in a directory of another
   * one.
   */
  public static RemoteStorageManager storage(
      Disk logs, Disk objects, Path root, IdSource ids, Listener listener) {
    return new SegmentStorage(
        logs, new ObservedStore(new DirectoryStore(objects, root, ids), listener));
  }

  /** The objects in a directory of a disk. */
  public static ObjectStore of(Disk objects, Path root, IdSource ids, Listener listener) {
    return new ObservedStore(new DirectoryStore(objects, root, ids), listener);
  }

  public static String nameOf(RemoteLogSegmentMetadata segment) {
    return SegmentStorage.name(segment);
  }

  @Override
  public void put(String name, ByteSource content) throws RemoteStorageException {
    store.put(name, content);
    listener.stored(name);
  }

  @Override
  public boolean create(String name, ByteSource content) throws RemoteStorageException {
    boolean isCreated = store.create(name, content);
    if (isCreated) {
      listener.stored(name);
    }
    return isCreated;
  }

  @Override
  public List<Listed> list(String folder) throws RemoteStorageException {
    return store.list(folder);
  }

  @Override
  public InputStream read(String name, long position, long length) throws RemoteStorageException {
    InputStream opened = store.read(name, position, length);
    listener.read(name);
    return opened;
  }

  @Override
  public byte[] readEnd(String name, int length) throws RemoteStorageException {
    return store.readEnd(name, length);
  }

  @Override
  public void delete(String name, boolean interrupted) throws RemoteStorageException {
    store.delete(name, interrupted);
    listener.deleted(name);
  }

  @Override
  public void close() {
    store.close();
  }
}
