package dev.ritsem.broker.log;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.FileLockedException;
import dev.ritsem.broker.log.disk.KeptFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A disk in memory that can lose power. After {@link #crash} each sector of a file has its flushed
 * content or a later one, and the file's length is between the two. Of the renames, creations and
 * deletions since the last flush of the directory, a prefix has happened, as on a journaling file
 * system. The disk can also be full, and a flush can fail.
 */
public final class SimulatedDisk implements Disk {
  private static final int SECTOR_BYTES = 512;

  private final Set<Path> directories = new HashSet<>();
  private final TreeMap<Path, Inode> files = new TreeMap<>();
  private final List<Path> locks = new ArrayList<>();
  private final List<Path> sharedLocks = new ArrayList<>();

  /** How to undo the changes of names that no forced directory covers, newest last. */
  private final Deque<Runnable> undoNames = new ArrayDeque<>();

  /** The paths that those changes concern. */
  private final Set<Path> unforcedNames = new HashSet<>();

  private Runnable beforeChange = () -> {};
  private Runnable beforeOpen = () -> {};
  private long bytesRead;
  private Predicate<Path> isDenied = file -> false;
  private LongSupplier nowMs = () -> 0;
  private int generation;
  private long bytesUntilFull = Long.MAX_VALUE;
  private @Nullable Space reportedSpace;

  private volatile Runnable beforeForce = () -> {};
  private Predicate<Path> failsNextFlush = file -> false;
  private boolean refusesForce;
  private boolean refusesTruncate;
  private boolean refusesOpen;
  private int forces;
  private int openFiles;
  private volatile KeptFiles keptFiles = new KeptFiles(Integer.MAX_VALUE);

  private static final class Inode {
    byte[] written = new byte[0];
    int size;
    byte[] forced = new byte[0];
    int badSector = -1;
    long modifiedMs;

    /** The sectors that a failed flush has left in the page cache alone, marked as clean. */
    final BitSet dropped = new BitSet();

    void force() {
      byte[] before = Arrays.copyOf(forced, size);
      forced = content();
      dropped.stream()
          .map(sector -> sector * SECTOR_BYTES)
          .filter(from -> from < size)
          .forEach(from ->
              System.arraycopy(before, from, forced, from, Math.min(SECTOR_BYTES, size - from)));
    }

    /** Returns false if there was nothing to write. */
    boolean dropUnwritten() {
      int changedAt = Arrays.mismatch(forced, content());
      if (changedAt < 0 || changedAt == size) {
        return false;
      }
      dropped.set(changedAt / SECTOR_BYTES, (size - 1) / SECTOR_BYTES + 1);
      return true;
    }

    boolean overlapsBadSector(int position, int count) {
      return badSector >= 0 && position < badSector + SECTOR_BYTES && position + count > badSector;
    }

    void resize(int newSize) {
      if (newSize > written.length) {
        written = Arrays.copyOf(written, Math.max(newSize, written.length * 2));
      } else if (newSize < size) {
        Arrays.fill(written, newSize, size, (byte) 0);
      }
      size = newSize;
    }

    byte[] content() {
      return Arrays.copyOf(written, size);
    }
  }

  /** Power loss: open files are closed, and changes that were not flushed may be lost. */
  public synchronized void crash(Random random) {
    generation++;
    openFiles = 0;
    locks.clear();
    sharedLocks.clear();
    keepChangesOfNames(random.nextInt(undoNames.size() + 1));
    for (Inode inode : files.values()) {
      crash(inode, random);
    }
    bytesUntilFull = Long.MAX_VALUE;
    refusesForce = false;
    refusesTruncate = false;
    refusesOpen = false;
  }

  /** Undoes all creations, renames and deletions that a power loss could undo. */
  public synchronized void undoUnforcedNames() {
    keepChangesOfNames(0);
  }

  private void keepChangesOfNames(int count) {
    while (undoNames.size() > count) {
      undoNames.removeLast().run();
    }
    namesAreDurable();
  }

  private void namesAreDurable() {
    undoNames.clear();
    unforcedNames.clear();
  }

  @SuppressWarnings("ReferenceEquality")
  private static void crash(Inode inode, Random random) {
    inode.dropped.clear();
    byte[] written = inode.content();
    byte[] forced = inode.forced;
    if (Arrays.equals(written, forced)) {
      return;
    }
    int shorter = Math.min(written.length, forced.length);
    int longer = Math.max(written.length, forced.length);
    int size =
        switch (random.nextInt(3)) {
          case 0 -> written.length;
          case 1 -> forced.length;
          default -> shorter + random.nextInt(longer - shorter + 1);
        };
    byte[] survived = new byte[size];
    for (int from = 0; from < size; from += SECTOR_BYTES) {
      int to = Math.min(size, from + SECTOR_BYTES);
      byte[] source = random.nextInt(4) > 0 ? written : forced;
      byte[] other = source == written ? forced : written;
      for (int i = from; i < to; i++) {
        // A sector is never lost if both agree on it.
        survived[i] = i < source.length ? source[i] : 0;
        if (i < shorter && written[i] == forced[i]) {
          survived[i] = written[i];
        } else if (i >= source.length && i < other.length && source == written) {
          survived[i] = other[i];
        }
      }
    }
    inode.written = survived;
    inode.size = size;
    inode.forced = survived.clone();
  }

  /** The process dies but the machine does not: everything written stays. */
  public synchronized void killProcess() {
    generation++;
    openFiles = 0;
    locks.clear();
    sharedLocks.clear();
    bytesUntilFull = Long.MAX_VALUE;
    refusesForce = false;
    refusesTruncate = false;
    refusesOpen = false;
  }

  /** Limits the bytes that can still be written; the write that exceeds the limit is incomplete. */
  public synchronized void fullAfter(long bytes) {
    bytesUntilFull = bytes;
  }

  /** What {@link #space} says, whatever is written; null for the truth. */
  public synchronized void reportSpace(@Nullable Space space) {
    reportedSpace = space;
  }

  /** There is room again. */
  public synchronized void emptied() {
    bytesUntilFull = Long.MAX_VALUE;
  }

  public synchronized void refuseForce(boolean refuse) {
    refusesForce = refuse;
  }

  /**
   * Lets one flush of such a file fail as on Linux: its bytes stay readable, but later flushes skip
   * them until they are written again.
   */
  public synchronized void failNextFlush(Predicate<Path> ofFile) {
    failsNextFlush = ofFile;
  }

  /** Called before a file is forced, while the disk stays usable for others. */
  public void beforeForce(Runnable action) {
    beforeForce = action;
  }

  /** Called before each change of a file or a name. If it throws, the change does not happen. */
  public synchronized void beforeChange(Runnable action) {
    beforeChange = action;
  }

  public synchronized void beforeOpen(Runnable action) {
    beforeOpen = action;
  }

  public synchronized void refuseTruncate(boolean refuse) {
    refusesTruncate = refuse;
  }

  /** Whether the process has run out of file handles. */
  public synchronized void refuseOpen(boolean refuse) {
    refusesOpen = refuse;
  }

  /**
   * The files and directories that cannot be opened, as after a wrong change of their permissions.
   */
  public synchronized void denyAccess(Predicate<Path> toFile) {
    isDenied = toFile;
  }

  private void checkOpenable(Path file) throws IOException {
    beforeOpen.run();
    if (isDenied.test(file)) {
      throw new AccessDeniedException(file.toString());
    }
    if (refusesOpen) {
      throw new FileSystemException(file.toString(), null, "Too many open files");
    }
  }

  /** How often a file or directory was forced. */
  public synchronized int forces() {
    return forces;
  }

  public synchronized long bytesRead() {
    return bytesRead;
  }

  /** How many files are open. */
  public synchronized int openFiles() {
    return openFiles;
  }

  /** Sets the limit of the process for the logs that are opened from now on. */
  public void limitDescriptors(int max) {
    keptFiles = new KeptFiles(max);
  }

  @Override
  public KeptFiles keptFiles() {
    return keptFiles;
  }

  /** The bytes of a file as readers see them. */
  public synchronized byte[] content(Path file) throws IOException {
    return inode(file).content();
  }

  /** Puts bytes in a file as if they had always been there. */
  public synchronized void put(Path file, byte[] content) {
    directories.add(file.getParent());
    Inode inode = files.computeIfAbsent(file, path -> new Inode());
    inode.written = content.clone();
    inode.size = content.length;
    inode.forced = content.clone();
    inode.badSector = -1;
    inode.dropped.clear();
    inode.modifiedMs = nowMs.getAsLong();
  }

  /** Sets the source of modification times, which are 0 otherwise. */
  public synchronized void stampWith(LongSupplier time) {
    nowMs = time;
  }

  /** Flips a byte silently. */
  public synchronized void corrupt(Path file, int position) throws IOException {
    Inode inode = inode(file);
    inode.written[position] ^= 0x55;
    inode.forced = inode.content();
  }

  /** Reads of the sector at this position fail until it is written again. */
  public synchronized void breakSector(Path file, int position) throws IOException {
    inode(file).badSector = position / SECTOR_BYTES * SECTOR_BYTES;
  }

  /** The content of a file, with ones in place of a {@linkplain #breakSector broken sector}. */
  public synchronized byte[] readableContent(Path file) throws IOException {
    Inode inode = inode(file);
    byte[] content = inode.content();
    if (inode.overlapsBadSector(0, content.length)) {
      Arrays.fill(
          content,
          inode.badSector,
          Math.min(content.length, inode.badSector + SECTOR_BYTES),
          (byte) -1);
    }
    return content;
  }

  /** Removes a file silently. */
  public synchronized void lose(Path file) {
    files.remove(file);
  }

  /** Removes a directory with everything in it silently. */
  public synchronized void loseDirectory(Path directory) {
    namesAreDurable();
    files.keySet().removeIf(path -> path.startsWith(directory));
    directories.removeIf(path -> path.startsWith(directory));
  }

  /** A backup: another disk with the bytes that readers see now. */
  public synchronized SimulatedDisk copy() {
    SimulatedDisk copy = new SimulatedDisk();
    copy.directories.addAll(directories);
    files.forEach((path, inode) -> copy.put(path, inode.content()));
    return copy;
  }

  /** Another disk with only the files and bytes that no power loss can take from this one. */
  public synchronized SimulatedDisk durableCopy() {
    SimulatedDisk copy = new SimulatedDisk();
    files.forEach((path, inode) -> {
      if (!unforcedNames.contains(path)) {
        int changedAt = Arrays.mismatch(inode.forced, inode.content());
        copy.put(path, changedAt < 0 ? inode.forced : Arrays.copyOf(inode.forced, changedAt));
      }
    });
    return copy;
  }

  /** Replaces everything by the content of a backup. */
  public synchronized void restore(SimulatedDisk backup) {
    SimulatedDisk copy = backup.copy();
    namesAreDurable();
    files.clear();
    files.putAll(copy.files);
    directories.clear();
    directories.addAll(copy.directories);
  }

  /** Replaces one directory by its content in a backup. */
  public synchronized void restore(SimulatedDisk backup, Path directory) {
    SimulatedDisk copy = backup.copy();
    loseDirectory(directory);
    copy.directories.stream().filter(path -> path.startsWith(directory)).forEach(directories::add);
    copy.files().stream()
        .filter(file -> file.startsWith(directory))
        .forEach(file -> files.put(file, copy.remove(file)));
  }

  /** Every file, in order. */
  public synchronized List<Path> files() {
    return List.copyOf(files.keySet());
  }

  /** The files in a directory and in those below it, in order. */
  public synchronized List<Path> filesBelow(Path directory) {
    // No name of a file sorts before this one.
    return files.tailMap(directory.resolve("!")).keySet().stream()
        .takeWhile(path -> path.startsWith(directory))
        .toList();
  }

  /** All directories, in order. */
  public synchronized List<Path> directories() {
    return directories.stream().sorted().toList();
  }

  @Override
  public synchronized DiskFile open(Path file) throws IOException {
    checkOpenable(file);
    if (!directories.contains(file.getParent())) {
      throw new NoSuchFileException(file.toString());
    }
    Inode inode = files.get(file);
    if (inode == null) {
      beforeChange.run();
      inode = new Inode();
      inode.modifiedMs = nowMs.getAsLong();
      files.put(file, inode);
      unforcedNames.add(file);
      undoNames.addLast(() -> files.remove(file));
    }
    openFiles++;
    return new OpenFile(file, inode, generation);
  }

  @Override
  public synchronized DiskFile openForReading(Path file) throws IOException {
    checkOpenable(file);
    Inode inode = inode(file);
    openFiles++;
    return new OpenFile(file, inode, generation);
  }

  @Override
  public synchronized boolean exists(Path path) {
    return files.containsKey(path) || directories.contains(path);
  }

  @Override
  public synchronized Optional<Object> identityOf(Path file) {
    return Optional.ofNullable(files.get(file));
  }

  @Override
  public synchronized long sizeOf(Path file) {
    Inode inode = files.get(file);
    return inode == null ? -1 : inode.size;
  }

  @Override
  public synchronized ByteBuffer map(Path file) throws IOException {
    return ByteBuffer.wrap(inode(file).content()).asReadOnlyBuffer();
  }

  @Override
  public synchronized List<Entry> list(Path directory) throws IOException {
    if (isDenied.test(directory)) {
      throw new AccessDeniedException(directory.toString());
    }
    if (!directories.contains(directory)) {
      throw new NoSuchFileException(directory.toString());
    }
    List<Entry> entries = new ArrayList<>();
    for (Path path : filesBelow(directory)) {
      if (directory.equals(path.getParent())) {
        entries.add(new Entry(path, inode(path).size, false));
      }
    }
    for (Path path : new TreeSet<>(directories)) {
      if (directory.equals(path.getParent())) {
        entries.add(new Entry(path, 0, true));
      }
    }
    return entries;
  }

  @Override
  public synchronized long lastModifiedMs(Path file) {
    Inode inode = files.get(file);
    return inode == null ? nowMs.getAsLong() : inode.modifiedMs;
  }

  @Override
  public synchronized void setLastModifiedMs(Path file, long ms) {
    Inode inode = files.get(file);
    if (inode != null) {
      inode.modifiedMs = ms;
    }
  }

  @Override
  public synchronized void createDirectories(Path directory) {
    // A directory that is lost would only be created again: so none ever is.
    for (Path path = directory; path != null; path = path.getParent()) {
      directories.add(path);
    }
  }

  @Override
  public synchronized void rename(Path from, Path to) throws IOException {
    beforeChange.run();
    if (directories.contains(from)) {
      renameDirectory(from, to);
      return;
    }
    Inode inode = inode(from);
    files.remove(from);
    @Nullable Inode replaced = files.put(to, inode);
    unforcedNames.add(to);
    undoNames.addLast(() -> {
      files.put(from, inode);
      if (replaced == null) {
        files.remove(to);
      } else {
        files.put(to, replaced);
      }
    });
  }

  private void renameDirectory(Path from, Path to) throws IOException {
    if (directories.contains(to)) {
      throw new DirectoryNotEmptyException(to.toString());
    }
    // The new name is durable at once, and therefore so are all earlier changes of names.
    namesAreDurable();
    directories.remove(from);
    directories.add(to);
    Map<Path, Inode> moved = new HashMap<>();
    files.keySet().stream()
        .filter(path -> from.equals(path.getParent()))
        .toList()
        .forEach(path -> moved.put(to.resolve(path.getFileName()), remove(path)));
    files.putAll(moved);
  }

  private Inode remove(Path path) {
    Inode inode = files.remove(path);
    if (inode == null) {
      throw new IllegalStateException(path.toString());
    }
    return inode;
  }

  @Override
  public synchronized void delete(Path path) {
    beforeChange.run();
    directories.remove(path);
    Inode inode = files.remove(path);
    if (inode != null) {
      undoNames.addLast(() -> files.put(path, inode));
    }
  }

  @Override
  public synchronized void forceDirectory(Path directory) throws IOException {
    checkForce();
    namesAreDurable();
  }

  @Override
  public Path realPath(Path directory) {
    return directory.toAbsolutePath().normalize();
  }

  @Override
  public synchronized AutoCloseable lock(Path file, boolean shared, String holder)
      throws IOException {
    if (locks.contains(file) || (!shared && sharedLocks.contains(file))) {
      throw new FileLockedException(file, "a node of this test");
    }
    List<Path> taken = shared ? sharedLocks : locks;
    taken.add(file);
    return () -> {
      synchronized (this) {
        taken.remove(file);
      }
    };
  }

  @Override
  public synchronized Space space(Path path) {
    return reportedSpace == null ? new Space(bytesUntilFull, bytesUntilFull) : reportedSpace;
  }

  private Inode inode(Path file) throws IOException {
    Inode inode = files.get(file);
    if (inode == null) {
      throw new NoSuchFileException(file.toString());
    }
    return inode;
  }

  private void checkForce() throws IOException {
    beforeChange.run();
    if (refusesForce) {
      throw new IOException("Input/output error");
    }
    forces++;
  }

  private final class OpenFile implements DiskFile {
    private final Path path;
    private final Inode inode;
    private final int openedIn;
    private boolean closed;

    OpenFile(Path path, Inode inode, int openedIn) {
      this.path = path;
      this.inode = inode;
      this.openedIn = openedIn;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      synchronized (SimulatedDisk.this) {
        checkOpen();
        beforeChange.run();
        int at = Math.toIntExact(position);
        int taken = (int) Math.min(source.remaining(), bytesUntilFull);
        boolean full = taken < source.remaining();
        if (full && at + taken < inode.size) {
          // File systems allocate whole blocks, so a lack of space tears no existing sector.
          taken = Math.max(0, (at + taken) / SECTOR_BYTES * SECTOR_BYTES - at);
        }
        inode.resize(Math.max(inode.size, at + taken));
        source.get(inode.written, at, taken);
        if (taken > 0) {
          inode.dropped.clear(at / SECTOR_BYTES, (at + taken - 1) / SECTOR_BYTES + 1);
        }
        inode.modifiedMs = nowMs.getAsLong();
        if (inode.overlapsBadSector(at, taken)) {
          inode.badSector = -1;
        }
        if (bytesUntilFull != Long.MAX_VALUE) {
          bytesUntilFull = full ? 0 : bytesUntilFull - taken;
        }
        if (full) {
          throw new IOException("No space left on device");
        }
      }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      synchronized (SimulatedDisk.this) {
        checkOpen();
        int at = Math.toIntExact(position);
        int count = Math.max(0, Math.min(target.remaining(), inode.size - at));
        if (inode.overlapsBadSector(at, count)) {
          throw new IOException("Input/output error");
        }
        target.put(inode.written, Math.min(at, inode.size), count);
        bytesRead += count;
        return count;
      }
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target)
        throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(count));
      read(bytes, position);
      return target.write(bytes.flip());
    }

    @Override
    public void force() throws IOException {
      beforeForce.run();
      synchronized (SimulatedDisk.this) {
        checkOpen();
        checkForce();
        if (failsNextFlush.test(path) && inode.dropUnwritten()) {
          failsNextFlush = file -> false;
          throw new IOException("Input/output error");
        }
        inode.force();
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      synchronized (SimulatedDisk.this) {
        checkOpen();
        beforeChange.run();
        if (refusesTruncate) {
          throw new IOException("Input/output error");
        }
        if (size < inode.size) {
          inode.resize(Math.toIntExact(size));
        }
      }
    }

    @Override
    public long size() throws IOException {
      synchronized (SimulatedDisk.this) {
        checkOpen();
        return inode.size;
      }
    }

    @Override
    public void close() {
      synchronized (SimulatedDisk.this) {
        if (!closed && openedIn == generation) {
          openFiles--;
        }
        closed = true;
      }
    }

    private void checkOpen() throws IOException {
      if (closed || openedIn != generation) {
        throw new IOException("the file is closed");
      }
    }
  }

  @Override
  public boolean renameIfAbsent(Path from, Path to) throws IOException {
    boolean isFree = !exists(to);
    if (isFree) {
      rename(from, to);
    }
    return isFree;
  }
}
