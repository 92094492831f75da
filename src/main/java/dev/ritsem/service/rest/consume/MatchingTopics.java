package dev.ritsem.service.rest.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.base.Sha256;
import dev.ritsem.base.limit.PatternThread;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * The topics that the pattern of a subscription matches. Each heartbeat needs them, so they are
 * matched only when there are other topics than before. It keeps one bit per topic and no names,
 * which an idle consumer would hold after their topics are gone. Thread-safe.
 */
final class MatchingTopics {
  private final String pattern;
  private final String account;
  private final PatternThread thread;

  /** The digest of the last topics. Guarded by this, as the positions of those that match. */
  private byte[] known = {};

  private CompletionStage<BitSet> matching = CompletableFuture.completedFuture(new BitSet());

  MatchingTopics(String pattern, String account, PatternThread thread) {
    this.account = account;
    this.pattern = pattern;
    this.thread = thread;
  }

  /**
   * Selects the topics that match.
   *
   * @return fails with INVALID_REGULAR_EXPRESSION if the pattern is malformed or too expensive
   */
  CompletionStage<List<String>> among(List<String> topics) {
    return positions(topics, digest(topics))
        .thenApply(positions -> positions.stream().mapToObj(topics::get).toList());
  }

  private synchronized CompletionStage<BitSet> positions(List<String> topics, byte[] digest) {
    if (!Arrays.equals(digest, known)) {
      known = digest;
      matching = thread.run(account, () -> match(topics));
    }
    return matching;
  }

  private BitSet match(List<String> topics) {
    BitSet positions = new BitSet();
    List<Integer> all = IntStream.range(0, topics.size()).boxed().toList();
    thread.selectInTask(pattern, all, topics::get).forEach(positions::set);
    return positions;
  }

  private static byte[] digest(List<String> topics) {
    MessageDigest digest = Sha256.newDigest();
    for (String topic : topics) {
      digest.update(topic.getBytes(UTF_8));
      digest.update((byte) 0);
    }
    return digest.digest();
  }
}
