package dev.ritsem.broker.tier.storage;

import java.io.Closeable;
import java.io.InputStream;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;

/**
 * A place for objects with names such as {@code a/b/c}. Its methods block, and many threads call
 * them.
 *
 * <p>A {@link org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException} means
 * that the same call may succeed later.
 */
public interface ObjectStore extends Closeable {
  /** Stores an object whole or not at all, and replaces an earlier one. */
  void put(String name, ByteSource content) throws RemoteStorageException;

  /** Like {@link #put}, for a small object; returns false if that name is taken. */
  boolean create(String name, ByteSource content) throws RemoteStorageException;

  /**
   * The objects and folders directly in a folder, in no particular order.
   *
   * @param folder ends in a slash, or is empty
   */
  List<Listed> list(String folder) throws RemoteStorageException;

  /**
   * An object or a folder.
   *
   * @param name within the listed folder; that of a folder ends in a slash
   */
  record Listed(String name, long sizeInBytes) {}

  /**
   * The bytes from a position on. The stream fails if the object ends before them.
   *
   * @throws org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException if there is
   *     no such object
   */
  InputStream read(String name, long position, long length) throws RemoteStorageException;

  /** So many bytes at the end of an object; errors as in {@link #read}. */
  byte[] readEnd(String name, int length) throws RemoteStorageException;

  /**
   * Deletes an object, if it is there.
   *
   * @param interrupted whether an upload may have been left unfinished
   */
  void delete(String name, boolean interrupted) throws RemoteStorageException;

  @Override
  void close();
}
