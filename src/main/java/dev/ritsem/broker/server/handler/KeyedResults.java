package dev.ritsem.broker.server.handler;

import dev.ritsem.wire.protocol.KeyCollisions;
import dev.ritsem.wire.protocol.KeyedCollections;
import dev.ritsem.wire.protocol.MalformedRequestException;
import java.util.Collection;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection.Element;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashMultiCollection;

/** Refuses to make {@link KeyedCollections} that a node's own clients would read slowly. */
public final class KeyedResults {
  private KeyedResults() {}

  /**
   * A collection of results whose keys no keyed collection of the request has checked.
   *
   * @param collection makes an empty one for a number of elements, such as its constructor
   * @throws MalformedRequestException if so many hashes are equal that reading them takes long:
   *     that time grows with the square of their number
   */
  public static <E extends Element, C extends ImplicitLinkedHashMultiCollection<E>> C of(
      List<E> results, IntFunction<C> collection) {
    return of(results, 1, collection);
  }

  /** The same for one of several collections in a response, such as the partitions of a topic. */
  public static <E extends Element, C extends ImplicitLinkedHashMultiCollection<E>> C of(
      List<E> results, int collections, IntFunction<C> collection) {
    int[] hashes = hashes(results);
    int capacity = KeyCollisions.spreadingCapacity(hashes).orElse(results.size() + 1);
    if (KeyCollisions.areSlowToAdd(hashes, capacity, collections)) {
      throw new MalformedRequestException(
          MalformedRequestException.Reason.MALFORMED,
          "too many names and ids in the request have the same hash");
    }
    return KeyedCollections.of(results, least -> collection.apply(capacity));
  }

  private static int[] hashes(Collection<?> elements) {
    return elements.stream().mapToInt(Object::hashCode).toArray();
  }
}
