package dev.ritsem.wire.protocol;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.jspecify.annotations.Nullable;

/**
 * An array at the top level of a message that is read into a collection of its final size. The
 * generated classes let a keyed collection grow through fixed sizes, at which even ordinary names
 * such as {@code t12-200} can collide for seconds; see {@link KeyCollisions}.
 *
 * <p>They have no hook for the size. So {@link BoundedReader} interrupts them by throwing this,
 * lets them read the message again with this array empty, and then has it filled.
 */
@SuppressWarnings("serial") // it never leaves the reader
final class LargeKeyedArray extends RuntimeException {
  /** Whether all arrays of a message are keyed, so that a plain one cannot be mistaken for one. */
  private static final ClassValue<Boolean> IS_ALL_KEYED =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> message) {
          return Arrays.stream(message.getMethods())
              .filter(getter -> getter.getReturnType() == List.class)
              .map(Method::getName)
              .allMatch("unknownTaggedFields"::equals);
        }
      };

  private final KeyCollisions.KeyedField field;
  private final int count;
  private final int capacity;
  private final int bytes;

  private LargeKeyedArray(KeyCollisions.KeyedField field, int count, int capacity, int bytes) {
    super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.field = field;
    this.count = count;
    this.capacity = capacity;
    this.bytes = bytes;
  }

  /**
   * The array that comes next; null if its field is uncertain or its keys collide at every size.
   *
   * @param isTrusted whether keys may collide
   * @param elements begins anew at the first element; its result is asked before each element
   */
  static @Nullable LargeKeyedArray find(
      Class<?> message,
      int count,
      short version,
      boolean isTrusted,
      Supplier<Supplier<BoundedReader>> elements) {
    if (!IS_ALL_KEYED.get(message)) {
      return null;
    }
    LargeKeyedArray found = null;
    for (KeyCollisions.KeyedField field : KeyCollisions.fieldsOf(message)) {
      Supplier<BoundedReader> from = elements.get();
      int[] hashes = KeyCollisions.readHashes(field.element(), version, from, count);
      if (hashes.length == count) {
        OptionalInt capacity = KeyCollisions.spreadingCapacity(hashes);
        if (found != null || (capacity.isEmpty() && !isTrusted)) {
          return null;
        }
        found =
            new LargeKeyedArray(field, count, capacity.orElse(count + 1), from.get().position());
      }
    }
    return found;
  }

  /** The size of all elements. */
  int bytes() {
    return bytes;
  }

  /** Reads the elements into a message that has been read without them. */
  @SuppressWarnings("unchecked") // the field names the class of its elements
  void fill(ApiMessage message, BoundedReader reader, short version) {
    try {
      Object collection = field.getter().invoke(message);
      ((ImplicitLinkedHashCollection<?>) collection).clear(capacity);
      for (int i = 0; i < count; i++) {
        ((Collection<Object>) collection).add(field.element().newInstance(reader, version));
      }
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot fill " + field.getter(), e);
    }
  }
}
