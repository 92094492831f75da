import akka.persistence.CapabilityFlag;
import akka.persistence.japi.journal.JavaJournalSpec;
import akka.persistence.japi.snapshot.JavaSnapshotStoreSpec;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.scalatest.Suite;

/** Runs Akka's journal and snapshot store TCK. The argument is the bootstrap servers. */
public class PersistenceTck {
  // A flag that is created in a "supports" method loads its caller by name, which fails for a
  // source file.
  private static final CapabilityFlag ON = CapabilityFlag.on();
  private static final CapabilityFlag OFF = CapabilityFlag.off();

  public static void main(String[] arguments) {
    Config config =
        ConfigFactory.parseString(
            """
            akka.persistence.journal.plugin = "ritsem.persistence.journal"
            akka.persistence.snapshot-store.plugin = "ritsem.persistence.snapshot-store"
            ritsem.client.bootstrap.servers = "%s"
            ritsem.persistence.trusted-serializers = [persistence-tck-test]
            akka.test.single-expect-default = 30s
            """
                .formatted(arguments[0]));
    run(new Journal(config));
    run(new Snapshots(config));
    System.exit(0);
  }

  private static void run(Suite suite) {
    suite.execute(null, suite.execute$default$2(), false, false, true, false, true);
  }

  static class Journal extends JavaJournalSpec {
    Journal(Config config) {
      super(config);
    }

    /** The journal fails such a write, because a rejection would leave a gap in the sequence. */
    @Override
    public CapabilityFlag supportsRejectingNonSerializableObjects() {
      return OFF;
    }

    @Override
    public CapabilityFlag supportsMetadata() {
      return ON;
    }
  }

  static class Snapshots extends JavaSnapshotStoreSpec {
    Snapshots(Config config) {
      super(config);
    }

    @Override
    public CapabilityFlag supportsMetadata() {
      return ON;
    }
  }
}
