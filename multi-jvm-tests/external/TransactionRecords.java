import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.transaction.TransactionLog;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;

/**
 * Writes records of __transaction_state with Apache Kafka's own classes: one line per record, its
 * name, its key and its value in hexadecimal, "null" for a tombstone. Compiled at run time against
 * the jars of kafka-tools-4.4.0.xml. What the records say is in TransactionRecordFormatTest, under
 * the same names; those that begin with "read-" are of a version that is read and not written.
 *
 * <p>java -cp JARS TransactionRecords.java
 */
final class TransactionRecords {
  private static final long TIME_MS = 1_700_000_000_000L;

  private TransactionRecords() {}

  public static void main(String[] arguments) {
    print("empty", "id", empty(), 1);
    print("ongoing", "id", ongoing(), 1);
    print("prepare-commit-in-the-last-epoch", "id-ä", moving(), 1);
    print("prepare-abort", "id", state(3).setTransactionPartitions(partitions()), 1);
    print("complete-commit", "id", state(4).setTransactionPartitions(List.of()), 1);
    print("complete-abort", "id", state(5).setTransactionPartitions(List.of()), 1);
    print("removed", "id", null, 1);
    print("read-empty", "id", old(0, null), 0);
    print("read-ongoing", "id", old(1, partitions()), 0);
    print("read-complete-commit", "id", old(4, List.of()), 0);
  }

  private static TransactionLogValue empty() {
    return old(0, null).setPreviousProducerId(4_000_000_000L);
  }

  private static TransactionLogValue ongoing() {
    return state(1).setTransactionPartitions(partitions());
  }

  private static TransactionLogValue moving() {
    return state(2)
        .setProducerEpoch(Short.MAX_VALUE)
        .setNextProducerId(4_000_000_001L)
        .setTransactionPartitions(partitions());
  }

  private static TransactionLogValue state(int state) {
    return old(state, null)
        .setPreviousProducerId(4_000_000_000L)
        .setClientTransactionVersion((short) 2);
  }

  private static TransactionLogValue old(
      int state, List<TransactionLogValue.PartitionsSchema> partitions) {
    return new TransactionLogValue()
        .setProducerId(4_000_000_000L)
        .setProducerEpoch((short) 3)
        .setTransactionTimeoutMs(60_000)
        .setTransactionStatus((byte) state)
        .setTransactionPartitions(partitions)
        .setTransactionLastUpdateTimestampMs(TIME_MS + 5)
        .setTransactionStartTimestampMs(state == 0 ? -1 : TIME_MS);
  }

  private static List<TransactionLogValue.PartitionsSchema> partitions() {
    return List.of(
        new TransactionLogValue.PartitionsSchema()
            .setTopic("__consumer_offsets")
            .setPartitionIds(List.of(49)),
        new TransactionLogValue.PartitionsSchema()
            .setTopic("orders")
            .setPartitionIds(List.of(0, 2, 300)));
  }

  private static void print(String name, String id, ApiMessage value, int version) {
    HexFormat hex = HexFormat.of();
    System.out.println(
        name
            + " "
            + hex.formatHex(TransactionLog.keyToBytes(id))
            + " "
            + (value == null
                ? "null"
                : hex.formatHex(MessageUtil.toVersionPrefixedBytes((short) version, value))));
  }
}
