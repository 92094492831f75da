package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.wire.record.RecordsSlice;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a connection is charged for responses that its client does not read. */
class FrameSenderTest {
  private static final int FILES_MAX = 1_600;

  private final SharedBudget<String> budget = new SharedBudget<>(Long.MAX_VALUE);
  private final List<Client> clients = new ArrayList<>();
  private long openFiles;
  private final HeldFiles files = new HeldFiles(FILES_MAX, () -> openFiles);

  @AfterEach
  void close() {
    clients.forEach(Client::read);
    clients.forEach(client -> client.channel.finishAndReleaseAll());
  }

  @Test
  void slicesOfFilesAreChargedUntilTheyAreRead() {
    Client client = new Client("alice");
    client.fetch(2_000, 9_000);
    assertThat(budget.used()).isBetween(2_000 * 300L, 2_000 * 500L);

    client.read();
    assertThat(budget.used()).isZero();
  }

  @Test
  void withTlsThePiecesInMemoryAreCharged() {
    Client client = new Client("alice");
    client.channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(1, 1_000_000));
    client.channel.pipeline().addLast(new SliceChunks());
    client.fetch(1, 5_000_000);
    assertThat(budget.used()).isBetween(1_000_000L, 1_100_000L);

    client.read();
    assertThat(budget.used()).isZero();
  }

  @Test
  void smallFramesAreChargedWithTheirBuffers() {
    Client client = new Client("alice");
    for (int i = 0; i < 10; i++) {
      client.sender.write(Integer.BYTES, to -> to.putInt(0));
      client.sender.flush();
    }
    assertThat(budget.used()).isEqualTo(10 * 4_096);
  }

  @Test
  void aFrameThatTakesAChunkOfThePoolIsChargedWithIt() {
    Client client = new Client("alice");
    client.sender.write(2_100_000, to -> to.position(to.limit()));
    client.sender.flushIfLarge();
    assertThat(budget.used()).isEqualTo(4 << 20);

    client.read();
    assertThat(budget.used()).isZero();
  }

  @Test
  void whenDescriptorsAreShortTheUserWithTheMostSlicesLosesConnections() {
    Client modest = new Client("bob");
    modest.fetch(50, 9_000);
    Client wide = new Client("alice");
    wide.fetch(2 * FILES_MAX, 9_000);
    assertThat(wide.isEvicted).as("while its files are open anyway").isFalse();
    wide.read();

    openFiles = FILES_MAX - 150;
    for (int i = 0; i < 400; i++) {
      new Client("alice").fetch(1, 9_000);
    }
    assertThat(clients).filteredOn(client -> client.isEvicted).hasSize(450 - FILES_MAX / 8);
    assertThat(List.of(modest, wide)).noneMatch(client -> client.isEvicted);
  }

  /** Takes nothing before {@link #read}. */
  private final class Client extends ChannelOutboundHandlerAdapter {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final FrameSender sender;
    private boolean reads;
    private boolean isEvicted;

    Client(String user) {
      ConnectionMemory memory = new ConnectionMemory(new RequestMemory(Long.MAX_VALUE));
      memory.ofKnown(user, budget.claim(user, 0, () -> {}));
      memory.countFilesIn(files.holder(user, () -> isEvicted = true));
      sender = new FrameSender(channel, memory);
      channel.pipeline().addLast(this);
      clients.add(this);
    }

    void fetch(int slices, int bytesEach) {
      sender.flushComes();
      for (int i = 0; i < slices; i++) {
        sender.transfer(new SliceOfNoFile(bytesEach));
      }
      sender.flushIfLarge();
    }

    void read() {
      reads = true;
      channel.flush();
      channel.runPendingTasks();
    }

    @Override
    public void flush(ChannelHandlerContext context) {
      if (reads) {
        context.flush();
      }
    }
  }

  private record SliceOfNoFile(int sizeInBytes) implements RecordsSlice {
    @Override
    public boolean isInMemory() {
      return false;
    }

    @Override
    public long transferTo(WritableByteChannel channel, long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public ByteBuffer toByteBuffer() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void copyTo(ByteBuffer target, int from) {
      target.position(target.limit());
    }

    @Override
    public RecordsSlice first(int bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void release() {}
  }
}
