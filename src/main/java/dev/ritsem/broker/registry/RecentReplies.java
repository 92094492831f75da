package dev.ritsem.broker.registry;

import dev.ritsem.base.limit.LruCache;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.registryclient.RegistryReply;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.time.Duration;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * What other brokers have responded to the question of every consumer: which schema has an id. That
 * never changes, so consumers can also start while the registry has no leader. The permissions of
 * users change, so a reply is only for the same user, under the same ACLs, and for a short time.
 * Thread-safe.
 */
final class RecentReplies {
  private static final String QUESTION = "GET /schemas/ids/{id}";
  private static final long KEPT_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int OK = 200;

  /** The entry and its key, without what the client has sent. */
  private static final int ENTRY_BYTES = 1_000;

  private final long bytesMax;
  private final Clock clock;

  private final LruCache<Key, Known> replies;

  /**
   * @param call as a text, whose size is known and which is quick to compare
   */
  private record Key(String call, KafkaPrincipal user, InetAddress address) {
    static Key of(RegistryCall call, RequestAccess user) {
      return new Key(
          RegistryEnvelope.text(call), user.request().principal(), user.request().clientAddress());
    }
  }

  /**
   * @param acls weak, because those that were replaced are not charged to anything
   */
  private record Known(RegistryReply reply, WeakReference<Object> acls, long sinceNanos) {}

  RecentReplies(long bytesMax, Clock clock) {
    this.bytesMax = bytesMax;
    this.clock = clock;
    this.replies = new LruCache<>(bytesMax);
  }

  /**
   * The reply to the same call of the same user.
   *
   * @param acls those of now, compared by identity: their image is another object after each change
   */
  @Nullable RegistryReply find(RegistryCall call, RequestAccess user, Object acls) {
    if (!call.operation().equals(QUESTION)) {
      return null;
    }
    Key key = Key.of(call, user);
    Known known = replies.find(key);
    if (known == null) {
      return null;
    }
    if (!known.acls().refersTo(acls) || clock.nanoTime() - known.sinceNanos() > KEPT_NANOS) {
      replies.remove(key);
      return null;
    }
    return known.reply();
  }

  /**
   * Keeps a reply.
   *
   * @param acls those before the call
   */
  void add(RegistryCall call, RequestAccess user, Object acls, RegistryReply reply) {
    if (!call.operation().equals(QUESTION) || reply.status() != OK) {
      return;
    }
    Key key = Key.of(call, user);
    long bytes = ENTRY_BYTES + reply.body().remaining() + 2L * key.call().length();
    if (bytes <= bytesMax) {
      replies.put(key, new Known(reply, new WeakReference<>(acls), clock.nanoTime()), bytes);
    }
  }
}
