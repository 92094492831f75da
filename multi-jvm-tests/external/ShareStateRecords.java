import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareGroupOffset;
import org.apache.kafka.server.share.persister.PersisterStateBatch;

/**
 * Writes records of __share_group_state with Apache Kafka's own classes: one line per record, its
 * name, its key and its value in hexadecimal, "null" for a tombstone. Compiled at run time against
 * the jars of kafka-tools-4.4.0.xml. What the records say is in ShareStateFormatTest, under the
 * same names.
 *
 * <p>java -cp JARS ShareStateRecords.java
 */
final class ShareStateRecords {
  private static final ShareCoordinatorRecordSerde SERDE = new ShareCoordinatorRecordSerde();
  private static final Uuid TOPIC = new Uuid(0x0102030405060708L, 0x1112131415161718L);

  private ShareStateRecords() {}

  public static void main(String[] arguments) {
    ShareGroupOffset.Builder initialized =
        new ShareGroupOffset.Builder()
            .setSnapshotEpoch(0)
            .setStateEpoch(1)
            .setLeaderEpoch(0)
            .setStartOffset(-1)
            .setDeliveryCompleteCount(-1)
            .setCreateTimestamp(1_700_000_000_000L)
            .setWriteTimestamp(1_700_000_000_000L)
            .setStateBatches(List.of());
    print("initialized", snapshot(initialized.build()));
    ShareGroupOffset state =
        new ShareGroupOffset.Builder()
            .setSnapshotEpoch(3)
            .setStateEpoch(1)
            .setLeaderEpoch(7)
            .setStartOffset(42)
            .setDeliveryCompleteCount(12)
            .setCreateTimestamp(1_700_000_000_000L)
            .setWriteTimestamp(1_700_000_100_000L)
            .setStateBatches(
                List.of(
                    new PersisterStateBatch(42, 42, (byte) 0, (short) 2),
                    new PersisterStateBatch(43, 50, (byte) 2, (short) 1),
                    new PersisterStateBatch(60, 60, (byte) 3, (short) 5),
                    new PersisterStateBatch(61, 64, (byte) 4, (short) 5)))
            .build();
    print("snapshot", snapshot(state));
    print("update", ShareCoordinatorRecordHelpers.newShareUpdateRecord("group-ä", TOPIC, 3, state));
    print(
        "removed", ShareCoordinatorRecordHelpers.newShareStateTombstoneRecord("group-ä", TOPIC, 3));
  }

  private static CoordinatorRecord snapshot(ShareGroupOffset state) {
    return ShareCoordinatorRecordHelpers.newShareSnapshotRecord("group-ä", TOPIC, 3, state);
  }

  private static void print(String name, CoordinatorRecord record) {
    byte[] value = SERDE.serializeValue(record);
    HexFormat hex = HexFormat.of();
    System.out.println(
        name
            + " "
            + hex.formatHex(SERDE.serializeKey(record))
            + " "
            + (value == null ? "null" : hex.formatHex(value)));
  }
}
