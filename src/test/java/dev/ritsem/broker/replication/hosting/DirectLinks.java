package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.replication.fetch.FollowedPartition;
import dev.ritsem.broker.replication.fetch.FollowerFetchListener;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerFetchTarget;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.broker.replication.fetch.LeaderLink;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.role.FollowerLink;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A follower's links that reach into the leaders' replicas in the same JVM: the rules of the fetch
 * protocol without streams, bytes and sockets. All on one thread, as on a link's event loop.
 */
final class DirectLinks implements PeerLinks, AutoCloseable {
  private final FollowerId self;
  private final Function<BrokerId, @Nullable FollowerFetchTargets> brokers;
  private final ExecutorService thread;
  private final List<Direct> followed = new ArrayList<>();

  /**
   * @param brokers the brokers that can be reached; read again at {@link #look}
   */
  DirectLinks(FollowerId self, Function<BrokerId, @Nullable FollowerFetchTargets> brokers) {
    this.self = self;
    this.brokers = brokers;
    this.thread =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> {
              Thread made = new Thread(task, "links-of-" + self.id());
              made.setDaemon(true);
              return made;
            },
            new ThreadPoolExecutor.DiscardPolicy());
  }

  @Override
  public LeaderLink link(BrokerId leader) {
    return (topicId, partition, listener) -> {
      Direct direct = new Direct(leader, topicId, partition, listener);
      thread.execute(() -> {
        followed.add(direct);
        direct.look();
      });
      return direct;
    };
  }

  /** Connects and disconnects followers by the brokers that can be reached now. */
  void look() {
    thread.execute(() -> List.copyOf(followed).forEach(Direct::look));
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }

  private final class Direct implements FollowedPartition {
    private final BrokerId leader;
    private final TopicId topicId;
    private final int number;
    private final FollowerFetchListener listener;
    private @Nullable FollowerFetchTargets source;
    private @Nullable FollowerFetchRequest fetch;
    private long toldHighWatermark = -1;
    private long toldLogStartOffset;
    private @Nullable FollowerFetchTarget special;
    private boolean ended;

    Direct(BrokerId leader, TopicId topicId, int number, FollowerFetchListener listener) {
      this.leader = leader;
      this.topicId = topicId;
      this.number = number;
      this.listener = listener;
    }

    @SuppressWarnings("ReferenceEquality")
    void look() {
      FollowerFetchTargets now = brokers.apply(leader);
      if (ended || now == source) {
        return;
      }
      if (source != null) {
        FollowerFetchTarget partition = source.find(topicId, number);
        if (partition != null) {
          partition.linkLost(self);
        }
        fetch = null;
        listener.linkDown();
      }
      source = now;
      if (now != null) {
        listener.linkUp();
      }
    }

    @Override
    public void fetch(FollowerFetchRequest next) {
      thread.execute(() -> {
        if (source != null && !ended) {
          fetch = next;
          special = null;
          toldHighWatermark = next.seenHighWatermark();
          serve(next);
        }
      });
    }

    private void serve(FollowerFetchRequest served) {
      FollowerFetchTargets from = source;
      if (!served.equals(fetch) || ended || from == null) {
        return;
      }
      FollowerFetchTarget partition = from.find(topicId, number);
      if (partition != null && served.purpose() == FollowerFetchRequest.Purpose.REPAIR) {
        special = special == null ? partition.forRepair() : special;
        partition = special;
      } else if (partition != null && served.digest() != null) {
        special = special == null ? partition.forDigests() : special;
        partition = special;
      }
      if (partition == null) {
        fetch = null;
        refuse(served);
        return;
      }
      FollowerFetchResponse answer =
          FollowerLink.withoutStream(partition.answer(self, served, served.maxBytes()));
      Runnable again = () -> thread.execute(() -> serve(served));
      if (answer instanceof FollowerFetchResponse.Refused
          && partition.awaitLeadership(served, again) != null) {
        return;
      }
      if (answer.endsFetch()) {
        fetch = null;
        Runnable release =
            answer instanceof FollowerFetchResponse.Records records
                ? records.records()::release
                : () -> {};
        listener.answered(served, answer, release);
        return;
      }
      FollowerFetchResponse.Records progress = (FollowerFetchResponse.Records) answer;
      if (progress.highWatermark() != toldHighWatermark
          || progress.logStartOffset() != toldLogStartOffset) {
        toldLogStartOffset = progress.logStartOffset();
        toldHighWatermark = progress.highWatermark();
        listener.answered(served, progress, () -> {});
      }
      partition.awaitAppend(served, again);
      partition.awaitProgress(progress.highWatermark(), progress.logStartOffset(), again);
    }

    private void refuse(FollowerFetchRequest served) {
      listener.answered(
          served,
          new FollowerFetchResponse.Refused(topicId, number, -1, ErrorCode.UNKNOWN_TOPIC_ID),
          () -> {});
    }

    @Override
    public void cancel() {
      thread.execute(() -> {
        ended = true;
        followed.remove(this);
      });
    }
  }
}
