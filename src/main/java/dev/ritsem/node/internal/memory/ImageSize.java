package dev.ritsem.node.internal.memory;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.image.ClusterImage;

/** The size of the metadata, or of an addition to it, in bytes: as objects, and in a snapshot. */
record ImageSize(long heap, long encoded) {
  /** The controller, which may move to any node, has an image of its own. */
  private static final int IMAGES = 2;

  /** The copies of the encoded image while a snapshot is saved or loaded. */
  private static final int ENCODED_IMAGES = 3;

  /** Takes some 40 ms for 10,000 topics. */
  static ImageSize of(ClusterImage image) {
    return new ImageSize(HeapSize.of(image), MetadataSubjects.FORMAT.sizeOf(image));
  }

  /** What each node is charged. */
  long withCopies() {
    return IMAGES * heap + ENCODED_IMAGES * encoded;
  }

  ImageSize plus(ImageSize more) {
    return new ImageSize(heap + more.heap, encoded + more.encoded);
  }
}
