package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.IdSource;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException;

/**
 * Objects as files in a directory that all nodes share, for example over NFS.
 *
 * <p>A file has a temporary name until it is complete and on disk. The directory itself is never
 * created: where it is missing, it is not mounted.
 */
final class DirectoryStore implements ObjectStore {
  private static final String TEMPORARY = ".tmp";
  private static final int BUFFER_BYTES = 1 << 20;

  /** A deletion may remove an empty directory that a copy has just found. */
  private static final int ATTEMPTS = 10;

  private final Disk disk;
  private final Path root;
  private final IdSource ids;

  /**
   * @param ids for temporary names: a copy that was given up may still write to its file
   */
  DirectoryStore(Disk disk, Path root, IdSource ids) {
    this.disk = disk;
    this.root = root.toAbsolutePath().normalize();
    this.ids = ids;
  }

  @Override
  public void put(String name, ByteSource content) throws RemoteStorageException {
    var _ = store(name, content, /* replaces= */ true);
  }

  @Override
  public boolean create(String name, ByteSource content) throws RemoteStorageException {
    return store(name, content, /* replaces= */ false);
  }

  private boolean store(String name, ByteSource content, boolean replaces)
      throws RemoteStorageException {
    Path file = file(name);
    Path temporary = file.resolveSibling(file.getFileName() + "." + ids.nextUuid() + TEMPORARY);
    try {
      try (DiskFile out = open(temporary)) {
        write(content, out);
      }
      boolean isStored = true;
      if (replaces) {
        disk.rename(temporary, file);
      } else if (!disk.renameIfAbsent(temporary, file)) {
        isStored = false;
        disk.delete(temporary);
      }
      for (Path parent : parents(file)) {
        disk.forceDirectory(parent);
      }
      return isStored;
    } catch (IOException e) {
      RemoteStorageException fault = fault("store", name, e);
      try {
        disk.delete(temporary);
      } catch (IOException left) {
        fault.addSuppressed(left);
      }
      throw fault;
    }
  }

  private DiskFile open(Path file) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        disk.createDirectories(Objects.requireNonNull(file.getParent()));
        return disk.open(file);
      } catch (NoSuchFileException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private static void write(ByteSource content, DiskFile out) throws IOException {
    byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, content.length())];
    try (InputStream in = content.open()) {
      long position = 0;
      for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
        out.write(ByteBuffer.wrap(buffer, 0, count), position);
        position += count;
      }
    }
    out.force();
  }

  @Override
  public InputStream read(String name, long position, long length) throws RemoteStorageException {
    Path file = file(name);
    try {
      // A truncated file fails only at its end, so that the records before remain readable.
      long size = Math.max(ByteSource.of(disk, file).length(), position + length);
      return ByteSource.of(disk, file, size).slice(position, length).open();
    } catch (IOException e) {
      throw fault("read", name, e);
    }
  }

  @Override
  public byte[] readEnd(String name, int length) throws RemoteStorageException {
    Path file = file(name);
    try {
      ByteSource all = ByteSource.of(disk, file);
      try (InputStream in = part(all, all.length() - length, length).open()) {
        return in.readNBytes(length);
      }
    } catch (IOException e) {
      throw fault("read", name, e);
    }
  }

  private static ByteSource part(ByteSource all, long position, long length) throws EOFException {
    if (position < 0 || position + length > all.length()) {
      throw new EOFException(
          String.format(Locale.ROOT, "the file has only %,d bytes", all.length()));
    }
    return all.slice(position, length);
  }

  /** Includes what interrupted copies have left. */
  @Override
  public List<Listed> list(String folder) throws RemoteStorageException {
    requireMounted();
    try {
      return disk.list(root.resolve(folder)).stream()
          .map(one -> new Listed(one.name() + (one.directory() ? "/" : ""), one.sizeInBytes()))
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw fault("list", folder, e);
    }
  }

  /** Also deletes what interrupted copies of the object have left. */
  @Override
  public void delete(String name, boolean interrupted) throws RemoteStorageException {
    Path file = file(name);
    List<Path> parents = parents(file);
    try {
      disk.delete(file);
      for (Disk.Entry one : interrupted ? disk.list(parents.get(0)) : List.<Disk.Entry>of()) {
        if (one.name().startsWith(file.getFileName() + ".") && one.name().endsWith(TEMPORARY)) {
          disk.delete(one.path());
        }
      }
      disk.forceDirectory(parents.get(0));
      for (Path empty : parents.subList(0, parents.size() - 1)) {
        disk.delete(empty);
      }
    } catch (NoSuchFileException | DirectoryNotEmptyException e) {
      // Deleted before, or there are other segments.
    } catch (IOException e) {
      throw fault("delete", name, e);
    }
  }

  /** The directories from that of the file to the root. */
  private List<Path> parents(Path file) {
    return Stream.iterate(file.getParent(), Objects::nonNull, Path::getParent)
        .takeWhile(parent -> parent.startsWith(root))
        .toList();
  }

  private void requireMounted() throws RemoteStorageException {
    try {
      if (!disk.exists(root)) {
        throw new RetriableRemoteStorageException(
            "the directory does not exist: mount or create " + root);
      }
    } catch (IOException e) {
      throw fault("find", "", e);
    }
  }

  private Path file(String name) throws RemoteStorageException {
    requireMounted();
    Path file = root.resolve(name).normalize();
    if (!file.startsWith(root) || file.equals(root)) {
      throw new IllegalArgumentException(name + " is outside of " + root);
    }
    return file;
  }

  private RemoteStorageException fault(String what, String name, IOException cause) {
    if (cause instanceof NoSuchFileException && !what.equals("store")) {
      return new RemoteResourceNotFoundException(root.resolve(name) + " does not exist", cause);
    }
    return new RetriableRemoteStorageException(
        "cannot %s %s: %s".formatted(what, root.resolve(name), FileFaults.explain(cause)), cause);
  }

  @Override
  public void close() {}
}
