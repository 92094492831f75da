package dev.ritsem.broker.log;

import dev.ritsem.broker.log.segment.Segment;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import scala.collection.immutable.Vector;
import scala.collection.immutable.VectorBuilder;
import scala.jdk.javaapi.CollectionConverters;

/**
 * An immutable list whose versions share structure: Scala's Vector. Requests keep views of a log
 * while they wait, so a roll or a deletion must not leave each of them with a copy.
 */
final class SegmentList extends AbstractList<Segment> implements RandomAccess {
  private final Vector<Segment> segments;

  private SegmentList(Vector<Segment> segments) {
    this.segments = segments;
  }

  static SegmentList copyOf(List<Segment> segments) {
    return new SegmentList(Vector.from(CollectionConverters.asScala(segments)));
  }

  @Override
  public Segment get(int index) {
    return segments.apply(index);
  }

  @Override
  public int size() {
    return segments.length();
  }

  SegmentList plus(Segment last) {
    return replacing(size(), size(), last);
  }

  /** The segments from an index on. */
  SegmentList from(int index) {
    return new SegmentList(segments.drop(index));
  }

  /** With one segment instead of those from an index up to another. Copies the later ones. */
  SegmentList replacing(int from, int to, Segment replacement) {
    return new SegmentList(
        new VectorBuilder<Segment>()
            .addAll(segments.take(from))
            .addOne(replacement)
            .addAll(segments.drop(to))
            .result());
  }
}
