package dev.ritsem.broker.tier.storage;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/** A plugin that responds with its settings, and fails in several ways. */
public final class TestedPlugin implements RemoteStorageManager {
  private final Map<String, Object> configs = new HashMap<>();

  @Override
  public void configure(Map<String, ?> given) {
    if (given.containsKey("refused")) {
      throw new IllegalArgumentException("refused is not allowed");
    }
    configs.putAll(given);
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public Optional<CustomMetadata> copyLogSegmentData(
      RemoteLogSegmentMetadata segment, LogSegmentData data) {
    boolean alone =
        Thread.currentThread().getContextClassLoader() == getClass().getClassLoader()
            && getClass().getClassLoader() != ClassLoader.getSystemClassLoader();
    String text = "%s, own classes: %s".formatted(configs, alone);
    return Optional.of(new CustomMetadata(text.getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) {
    return new InputStream() {
      @Override
      public int read() {
        return read(new byte[1], 0, 1);
      }

      @Override
      public int read(byte[] target, int offset, int count) {
        throw new StackOverflowError("as tested");
      }
    };
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end) {
    return InputStream.nullInputStream();
  }

  @Override
  public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType index)
      throws RemoteResourceNotFoundException {
    throw new RemoteResourceNotFoundException("as tested");
  }

  @Override
  public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) {
    throw new NoClassDefFoundError("as tested");
  }

  @Override
  public void close() {
    throw new IllegalStateException("as tested");
  }
}
