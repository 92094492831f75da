package dev.ritsem.wire.transport;

import dev.ritsem.base.time.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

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
    this(clock, DEFAULT_MAXIMUM);
  }

  public TimedReads(Clock clock, int readBytesMax) {
    super(DEFAULT_MINIMUM, DEFAULT_INITIAL, readBytesMax);
    this.clock = clock;
    maxMessagesPerRead(READS_PER_BATCH);
  }

  /**
   * Lets a channel that has this allocator read only a single byte whenever it is not admitted.
   * Netty cannot skip the read of a socket that is ready. On the channel's event loop.
   *
   * @param admission is asked once in each round in which the socket is ready
   */
  public static void askBeforeReading(Channel channel, BooleanSupplier admission) {
    if (channel.unsafe().recvBufAllocHandle() instanceof Batches batches) {
      batches.admission = admission;
    }
  }

  @Override
  public Handle newHandle() {
    return new Batches(super.newHandle());
  }

  /** The reads of one channel. */
  private final class Batches extends DelegatingHandle {
    private BooleanSupplier admission = () -> true;
    private boolean isAdmitted;
    private long startNanos;

    Batches(Handle adaptive) {
      super(adaptive);
    }

    @Override
    public void reset(ChannelConfig config) {
      super.reset(config);
      isAdmitted = admission.getAsBoolean();
      startNanos = clock.nanoTime();
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator buffers) {
      return isAdmitted ? super.allocate(buffers) : buffers.ioBuffer(1);
    }

    @Override
    public boolean continueReading() {
      return isAdmitted
          && super.continueReading()
          && clock.nanoTime() - startNanos < BATCH_NANOS_MAX;
    }
  }
}
