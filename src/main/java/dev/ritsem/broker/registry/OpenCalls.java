package dev.ritsem.broker.registry;

import dev.ritsem.base.limit.Limiter;
import java.util.Collection;

/**
 * The memory of the calls that wait or are being answered. One user gets half of it at most, so
 * that others can call, too. Thread-safe.
 */
final class OpenCalls {
  /** What a call takes besides its body. */
  private static final long CALL_BYTES = 10_000;

  /** A body, its parts and the schema that is made of it. */
  private static final int COPIES = 4;

  /** What a name or value takes besides its characters. */
  private static final long STRING_BYTES = 64;

  private final long bytesMax;

  private final Limiter<Object> bytes = new Limiter<>();

  OpenCalls(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  private static long sizeOf(RegistryCall call) {
    return CALL_BYTES
        + (long) COPIES * call.body().length()
        + sizeOf(call.values().keySet())
        + sizeOf(call.values().values())
        + sizeOf(call.parameters().keySet())
        + call.parameters().values().stream().mapToLong(OpenCalls::sizeOf).sum();
  }

  private static long sizeOf(Collection<String> texts) {
    return texts.stream().mapToLong(text -> STRING_BYTES + (long) COPIES * text.length()).sum();
  }

  /** Begins a call. False if there is no memory for it; then it does not end either. */
  boolean begin(Object user, RegistryCall call) {
    return bytes.tryAcquireWithReserve(user, sizeOf(call), bytesMax, bytesMax / 2);
  }

  void end(Object user, RegistryCall call) {
    bytes.release(user, sizeOf(call));
  }
}
