package dev.ritsem.broker.server.handler;

import dev.ritsem.wire.protocol.KeyCollisions;
import dev.ritsem.wire.protocol.MalformedRequestException;
import java.util.Collection;
import java.util.List;
import java.util.function.IntFunction;

/** How large the keyed collections of Kafka's responses are made. */
public final class KeyedResults {
  private KeyedResults() {}

  /**
   * The capacity with which a collection does not grow while its elements are added. Growing takes
   * a time with the third power of the number of elements with equal hashes, and clients choose the
   * keys: 3,000 unknown topic ids, which have no name, blocked the event loop for 4 s.
   */
  public static int capacity(int elements) {
    return elements + 1;
  }

  /**
   * An empty collection for one result per element of a request's keyed collection, with the same
   * keys in the same order. It has a size at which they are spread, or else grows as that one did,
   * which the decoder has checked.
   */
  public static <C> C like(Collection<?> requested, IntFunction<C> collection) {
    int first = KeyCollisions.firstCapacity(requested.size());
    return collection.apply(
        first == requested.size()
            ? first
            : KeyCollisions.spreadingCapacity(hashes(requested)).orElse(first));
  }

  /**
   * A collection of results whose keys no keyed collection of the request has checked.
   *
   * @param collection makes an empty one for a number of elements, such as its constructor
   * @throws MalformedRequestException if so many hashes are equal that adding them takes long: that
   *     time grows with the square of their number
   */
  public static <E, C extends Collection<E>> C of(List<E> results, IntFunction<C> collection) {
    return of(results, 1, collection);
  }

  /** The same for one of several collections in a response, such as the partitions of a topic. */
  public static <E, C extends Collection<E>> C of(
      List<E> results, int collections, IntFunction<C> collection) {
    int[] hashes = hashes(results);
    int capacity = KeyCollisions.spreadingCapacity(hashes).orElse(capacity(results.size()));
    if (KeyCollisions.areSlowToAdd(hashes, capacity, collections)) {
      throw new MalformedRequestException(
          MalformedRequestException.Reason.MALFORMED,
          "too many names and ids in the request have the same hash");
    }
    C all = collection.apply(capacity);
    all.addAll(results);
    return all;
  }

  private static int[] hashes(Collection<?> elements) {
    return elements.stream().mapToInt(Object::hashCode).toArray();
  }
}
