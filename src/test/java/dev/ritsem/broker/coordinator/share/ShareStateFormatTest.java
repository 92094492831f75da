package dev.ritsem.broker.coordinator.share;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.EventFormatContract;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareSnapshot;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareStateRemoved;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareUpdate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The records of {@code __share_group_state}. {@code
 * multi-jvm-tests/external/ShareStateRecords.java} wrote the file; ShareToolsIT verifies it.
 */
class ShareStateFormatTest extends EventFormatContract<ShareStateEvent> {
  private static final long TIME_MS = 1_700_000_000_000L;
  private static final SharePartitionKey KEY =
      new SharePartitionKey("group-ä", new TopicId(0x0102030405060708L, 0x1112131415161718L), 3);

  private static final List<StateBatch> BATCHES =
      List.of(
          new StateBatch(42, 42, DeliveryState.AVAILABLE, (short) 2),
          new StateBatch(43, 50, DeliveryState.ACKNOWLEDGED, (short) 1),
          new StateBatch(60, 60, DeliveryState.ARCHIVING, (short) 5),
          new StateBatch(61, 64, DeliveryState.ARCHIVED, (short) 5));

  ShareStateFormatTest() {
    super(new ShareStateFormat(), "share-state-records-kafka-4.4.0.txt");
  }

  @Override
  protected List<String> entityIds() {
    return List.of(KEY.text());
  }

  @Override
  protected Map<String, ShareStateEvent> expected() {
    Map<String, ShareStateEvent> events = new LinkedHashMap<>();
    events.put(
        "initialized",
        new ShareSnapshot(
            KEY,
            0,
            new ShareState(1, 0, ShareState.NO_OFFSET, ShareState.NO_COUNT, List.of()),
            TIME_MS,
            TIME_MS));
    events.put(
        "snapshot",
        new ShareSnapshot(
            KEY, 3, new ShareState(1, 7, 42, 12, BATCHES), TIME_MS, TIME_MS + 100_000));
    events.put("update", new ShareUpdate(KEY, 3, 7, 42, 12, BATCHES));
    events.put("removed", new ShareStateRemoved(KEY));
    return events;
  }
}
