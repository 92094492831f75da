package dev.ritsem.broker.tier.storage;

import java.io.Closeable;
import java.io.InputStream;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;

/**
 * A place for objects with names such as {@code a/b/c}. Its methods block, and many threads call
 * them.
 *
 * <p>A {@link org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException} means
 * that the same call may succeed later.
 */
interface ObjectStore extends Closeable {
  /** Stores an object whole or not at all, and replaces an earlier one. */
  void put(String name, ByteSource content) throws RemoteStorageException;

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
