package upstream;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;

/**
 * A test's share of the machine. The processes run more tests than there are processors, except
 * while a test runs that depends on a short time: it has the machine to itself.
 */
final class MachineShare {
  /**
   * The first ones poll once for 100 ms, and expect a new topic or a refusal by then. The last
   * stops a broker while a consumer waits a second to join its group.
   */
  private static final Pattern ALONE =
      Pattern.compile(
          "test(Classic|Async)ConsumerListTopics"
              + "|testNoDescribeProduceOrConsumeWithoutTopicDescribeAcl"
              + "|testDescribeConsumerGroupWithoutLeaders");

  /** The byte that a test locks while it waits, so that later ones cannot overtake it. */
  private static final int ENTRANCE = 0;

  /** The byte that a test locks while it runs. */
  private static final int MACHINE = 1;

  private final Path file;
  private FileChannel held;

  /**
   * @param file is the same for all processes
   */
  MachineShare(Path file) {
    this.file = file;
  }

  /** Waits until this test method may run. */
  void take(String method) {
    try {
      held =
          FileChannel.open(
              file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
      try (FileLock _ = held.lock(ENTRANCE, 1, /* shared= */ false)) {
        held.lock(MACHINE, 1, /* shared= */ !ALONE.matcher(method).matches());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void release() {
    try {
      held.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
