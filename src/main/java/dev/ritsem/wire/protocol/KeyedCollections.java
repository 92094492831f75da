package dev.ritsem.wire.protocol;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.IntFunction;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection.Element;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashMultiCollection;

/**
 * Fills the keyed collections of the generated classes in a time that does not depend on the keys.
 * Their own methods pass all elements with equal hashes one by one, and do so for each of them when
 * the collection grows. Finding a key and adding more stay that slow.
 */
public final class KeyedCollections {
  /** So many elements are added in some microseconds, even with equal hashes. */
  private static final int FEW = 32;

  private KeyedCollections() {}

  /**
   * A collection with these elements, in their order.
   *
   * @param elements are in no other keyed collection
   * @param collection makes an empty one for a number of elements, such as its constructor
   */
  public static <E extends Element, C extends ImplicitLinkedHashMultiCollection<E>> C of(
      Collection<E> elements, IntFunction<C> collection) {
    // With this capacity it does not grow.
    C all = collection.apply(elements.size() + 1);
    if (elements.size() <= FEW) {
      all.addAll(elements);
      return all;
    }
    try {
      Table.fill(all, elements);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot fill " + all.getClass(), e);
    }
    return all;
  }

  /** The inside of a collection, which has no public way to name the slot of an element. */
  private static final class Table {
    private static final Field SLOTS;
    private static final Field HEAD;
    private static final Field SIZE;
    private static final Method LINK;

    static {
      Class<?> type = ImplicitLinkedHashCollection.class;
      try {
        SLOTS = type.getDeclaredField("elements");
        HEAD = type.getDeclaredField("head");
        SIZE = type.getDeclaredField("size");
        LINK = type.getDeclaredMethod("addToListTail", Element.class, Element[].class, int.class);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("this version of kafka-clients is not supported", e);
      }
      AccessibleObject.setAccessible(new AccessibleObject[] {SLOTS, HEAD, SIZE, LINK}, true);
    }

    private Table() {}

    /** Puts each element where {@code add} would: in the first free slot from its hash on. */
    static void fill(Object empty, Collection<? extends Element> elements)
        throws ReflectiveOperationException {
      Element[] slots = (Element[]) SLOTS.get(empty);
      Object head = HEAD.get(empty);
      // A free slot names itself, and a taken one a later slot with no free one in between.
      int[] onward = new int[slots.length];
      Arrays.setAll(onward, slot -> slot);
      for (Element element : elements) {
        if (element.next() != ImplicitLinkedHashCollection.INVALID_INDEX) {
          throw new IllegalArgumentException("an element is in a collection already");
        }
        int slot = (element.hashCode() & Integer.MAX_VALUE) % slots.length;
        while (onward[slot] != slot) {
          onward[slot] = onward[onward[slot]];
          slot = onward[slot];
        }
        onward[slot] = (slot + 1) % slots.length;
        slots[slot] = element;
        LINK.invoke(null, head, slots, slot);
      }
      SIZE.setInt(empty, elements.size());
    }
  }
}
