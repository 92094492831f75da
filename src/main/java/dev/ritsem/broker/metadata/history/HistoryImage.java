package dev.ritsem.broker.metadata.history;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.wire.calls.RecordedChange;
import java.util.List;
import java.util.stream.Stream;

/**
 * The latest changes of the cluster.
 *
 * @param changes the oldest first
 */
public record HistoryImage(List<RecordedChange> changes) {
  static final int KEPT = 1_000;

  /** The changes in an image. */
  public static final ImagePart<HistoryImage> PART =
      ImagePart.ofList(
          "history",
          new HistoryImage(List.of()),
          RecordedChange.class,
          HistoryImage::changes,
          HistoryImage::new,
          List.of(new EventFormat<>("changes-recorded-1", ChangesRecorded.class)));

  public HistoryImage {
    changes = List.copyOf(changes);
  }

  public static HistoryImage of(ClusterImage image) {
    return image.get(PART);
  }

  /** All changes up to this version of the image are recorded; later ones of clients may be. */
  long version() {
    for (int i = changes.size() - 1; i >= 0; i--) {
      if (changes.get(i).client() == null) {
        return changes.get(i).version();
      }
    }
    return 0;
  }

  HistoryImage with(List<RecordedChange> more) {
    int extra = Math.max(0, changes.size() + more.size() - KEPT);
    return new HistoryImage(Stream.concat(changes.stream(), more.stream()).skip(extra).toList());
  }
}
