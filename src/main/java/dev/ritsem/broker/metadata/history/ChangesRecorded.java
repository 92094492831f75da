package dev.ritsem.broker.metadata.history;

import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.wire.calls.RecordedChange;
import java.util.List;

/** Changes of other parts of the metadata were written down. */
public record ChangesRecorded(List<RecordedChange> changes) implements MetadataEvent {
  private static final int FIELDS_BYTES = 64;

  public ChangesRecorded {
    changes = List.copyOf(changes);
  }

  @Override
  public long storedBytesMax() {
    return changes.stream()
        .mapToLong(change ->
            FIELDS_BYTES
                + CborFields.bytesMax(change.kind())
                + CborFields.bytesMax(change.subject())
                + CborFields.bytesMax(change.text())
                + (change.client() == null ? 0 : CborFields.bytesMax(change.client())))
        .sum();
  }

  @Override
  public ClusterImage applyTo(ClusterImage image) {
    return image.with(HistoryImage.PART, HistoryImage.of(image).with(changes));
  }
}
