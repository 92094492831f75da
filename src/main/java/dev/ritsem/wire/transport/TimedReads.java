package dev.ritsem.wire.transport;

import dev.ritsem.base.time.Clock;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelConfig;
import java.util.concurrent.TimeUnit;

/**
 * Has a channel read as Netty does by default, but leaves the rest for the event loop's next round
 * if that is slow. A megabyte of tiny TLS records or key updates takes over 100 ms, and no request
 * needs to result from it. A channel keeps the allocator that it had at its first read.
 */
@SuppressWarnings("deprecation") // Netty's channels still ask for a Handle.
public final class TimedReads extends AdaptiveRecvByteBufAllocator {
  /** Netty's default. Each has up to 64 KB. */
  private static final int READS_PER_BATCH = 16;

  /** After this time, no further read begins. */
  private static final long BATCH_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

  private final Clock clock;

  public TimedReads(Clock clock) {
    this.clock = clock;
    maxMessagesPerRead(READS_PER_BATCH);
  }

  @Override
  public Handle newHandle() {
    return new DelegatingHandle(super.newHandle()) {
      private long startNanos;

      @Override
      public void reset(ChannelConfig config) {
        super.reset(config);
        startNanos = clock.nanoTime();
      }

      @Override
      public boolean continueReading() {
        return super.continueReading() && clock.nanoTime() - startNanos < BATCH_NANOS_MAX;
      }
    };
  }
}
