package dev.ritsem.wire.protocol;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashMultiCollection;

/**
 * Finds arrays that would block the event loop in the keyed collections of the generated classes.
 * Such a collection grows while it is read, which takes a time with the third power of the number
 * of elements that want the same slot: 1.3 s for 3,000 topics of one name. Nothing can stop it
 * then, so the elements of a large array are read once before, for their hashes.
 */
public final class KeyCollisions {
  /** Smaller arrays are not checked: growing takes up to 0.3 s on a slow processor. */
  static final int ELEMENTS_MIN = 500;

  /** The generated classes make a collection for at most so many elements, and let it grow. */
  static final int FIRST_CAPACITY_MAX = 1_000;

  /** Steps of growing that are allowed: 0.2 s, or 1.5 s on a slow processor. */
  private static final long STEPS_MAX = 300_000_000L;

  /** Visits of the rest of a run, which each compute a hash: 0.4 s. */
  private static final long VISITS_MAX = 20_000_000L;

  /** Maximum distance of all elements together from where their hashes place them. */
  private static final long DISTANCE_MAX = 100_000_000L;

  /** A request has room for few collections that use up such a share of the distance. */
  private static final int SHARES_MAX = 100;

  /** Keys are spread if they are at most so far from their hashes on average. */
  private static final long SPREAD_DISTANCE_MAX = 32;

  /** Capacities that are tried, between the number of elements and twice as many. */
  private static final int CAPACITIES_TRIED = 16;

  /** A keyed collection of a message. */
  record KeyedField(Method getter, Constructor<?> element) {}

  private static final ClassValue<List<KeyedField>> KEYED =
      new ClassValue<>() {
        @Override
        protected List<KeyedField> computeValue(Class<?> message) {
          List<KeyedField> fields = new ArrayList<>();
          for (Method getter : message.getMethods()) {
            Class<?> type = getter.getReturnType();
            if (ImplicitLinkedHashMultiCollection.class.isAssignableFrom(type)
                && type.getGenericSuperclass() instanceof ParameterizedType collection) {
              Class<?> element = (Class<?>) collection.getActualTypeArguments()[0];
              fields.add(new KeyedField(getter, constructor(element)));
            }
          }
          return fields;
        }
      };

  private KeyCollisions() {}

  static List<KeyedField> fieldsOf(Class<?> message) {
    return KEYED.get(message);
  }

  private static Constructor<?> constructor(Class<?> element) {
    try {
      return element.getConstructor(Readable.class, short.class);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("elements of " + element + " cannot be read", e);
    }
  }

  /**
   * Whether an array of this message is one to refuse.
   *
   * @param message the class that is being read
   * @param count elements of the array
   * @param elements begins anew at the first element; its result is asked before each element
   */
  static boolean areIn(
      Class<?> message, int count, short version, Supplier<Supplier<BoundedReader>> elements) {
    for (KeyedField field : fieldsOf(message)) {
      int[] hashes = readHashes(field.element(), version, elements.get(), count);
      if (hashes.length >= firstCapacity(count) && isSlow(hashes)) {
        return true;
      }
    }
    return false;
  }

  /** The hashes up to the first invalid element: the collection grows before that is reached. */
  static int[] readHashes(
      Constructor<?> element, short version, Supplier<BoundedReader> from, int count) {
    int[] hashes = new int[count];
    for (int i = 0; i < count; i++) {
      try {
        hashes[i] = element.newInstance(from.get(), version).hashCode();
      } catch (ReflectiveOperationException e) {
        return Arrays.copyOf(hashes, i);
      }
    }
    return hashes;
  }

  /** The capacity with which the collection of a request with so many elements begins. */
  private static int firstCapacity(int elements) {
    return Math.min(elements, FIRST_CAPACITY_MAX);
  }

  /**
   * A capacity with which a collection does not grow and these hashes hardly collide. Ordinary
   * names have different hashes, which meet only in tables of certain sizes.
   */
  public static OptionalInt spreadingCapacity(int[] hashes) {
    long distanceMax = SPREAD_DISTANCE_MAX * hashes.length;
    return IntStream.range(0, CAPACITIES_TRIED)
        .map(i -> hashes.length + 1 + (i * (hashes.length / CAPACITIES_TRIED)))
        .filter(capacity -> place(hashes, new BitSet(), new int[slots(capacity)], distanceMax))
        .findFirst();
  }

  /**
   * Whether it takes long to add elements with these hashes to a collection that does not grow.
   *
   * @param collections how many share the time
   */
  public static boolean areSlowToAdd(int[] hashes, int capacity, int collections) {
    long distanceMax = DISTANCE_MAX / Math.min(collections, SHARES_MAX);
    return hashes.length >= ELEMENTS_MIN
        && !place(hashes, new BitSet(), new int[slots(capacity)], distanceMax);
  }

  private static int slots(int capacity) {
    return 2 * capacity + 1;
  }

  /** Places the elements as the collection does; false if they get too far from their hashes. */
  private static boolean place(int[] hashes, BitSet taken, int[] distances, long distanceMax) {
    int slots = distances.length;
    long total = 0;
    for (int hash : hashes) {
      int wanted = (hash & Integer.MAX_VALUE) % slots;
      int free = taken.nextClearBit(wanted);
      free = free < slots ? free : taken.nextClearBit(0);
      taken.set(free);
      distances[free] = Math.floorMod(free - wanted, slots);
      total += distances[free];
      if (total > distanceMax) {
        return false;
      }
    }
    return true;
  }

  /** Whether a collection with these elements is slow at any of the sizes that it grows through. */
  static boolean isSlow(int[] hashes) {
    if (countDown(hashes)) {
      return false;
    }
    for (int capacity = firstCapacity(hashes.length); ; capacity = slots(capacity)) {
      if (hashes.length < capacity) {
        return areSlowToAdd(hashes, capacity, 1);
      } else if (isSlowToGrow(Arrays.copyOf(hashes, capacity))) {
        return true;
      }
    }
  }

  /** Such keys do not collide, and each leaves its run from the end. A slot ignores the sign. */
  private static boolean countDown(int[] hashes) {
    return Arrays.stream(hashes).allMatch(hash -> hash >= 0)
        && IntStream.range(1, hashes.length).allMatch(i -> hashes[i] == hashes[i - 1] - 1);
  }

  /** Counts the steps by which a collection grows that is full with these elements. */
  private static boolean isSlowToGrow(int[] hashes) {
    BitSet taken = new BitSet(slots(hashes.length));
    int[] distances = new int[slots(hashes.length)];
    if (!place(hashes, taken, distances, DISTANCE_MAX)) {
      return true;
    }
    long steps = 0;
    long visits = 0;
    long run = 0;
    long distance = 0;
    // From a free slot once around, because a run goes on at the start of the table.
    int free = taken.nextClearBit(0);
    for (int i = 1; i <= distances.length; i++) {
      int slot = (free + i) % distances.length;
      if (taken.get(slot)) {
        run++;
        distance += distances[slot];
      } else {
        // Each element that leaves a run of taken slots visits the rest, and moves the displaced.
        visits += run * run / 2;
        steps += run * run / 2 + run * distance;
        run = 0;
        distance = 0;
      }
    }
    return steps > STEPS_MAX || visits > VISITS_MAX;
  }
}
