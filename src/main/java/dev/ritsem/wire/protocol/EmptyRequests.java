package dev.ritsem.wire.protocol;

import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * New request messages to read into. Kafka's {@code ApiMessageType} makes all of them in one large
 * method; once that is hot, compiling it takes 180 MB, which the process keeps. So each API's own
 * constructor is looked up when it is first needed.
 */
final class EmptyRequests {
  private static final AtomicReferenceArray<Constructor<? extends ApiMessage>> CONSTRUCTORS =
      new AtomicReferenceArray<>(
          1 + Arrays.stream(ApiKeys.values()).mapToInt(api -> api.id).max().orElseThrow());

  private EmptyRequests() {}

  /** A request of the API with every field at its default. */
  static ApiMessage of(ApiKeys api) {
    try {
      Constructor<? extends ApiMessage> known = CONSTRUCTORS.get(api.id);
      if (known == null) {
        known = api.messageType.newRequest().getClass().getConstructor();
        // Else each call looks up its caller to check access, a fortieth of a Produce request's
        // time.
        known.setAccessible(true);
        CONSTRUCTORS.set(api.id, known);
      }
      return known.newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot instantiate a request for " + api, e);
    }
  }
}
