package dev.ritsem;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.disk.Removal;
import java.nio.file.Files;
import java.util.Set;

/** The places that may remove bytes from a log or a journal. See docs/internals/storage.md. */
class RemovalRules {
  /** Each method that destroys records, with the decision that it carries out. */
  private static final Set<String> MAY_DESTROY =
      Set.of(
          // Retention, DeleteRecords or compaction has given the segment up.
          "Segment.deleteFiles",
          // The leader lacks these uncommitted records, or their append has failed.
          "Segment.cutTornBytes",
          // The controller has deleted the replica, or records were set aside long enough ago.
          "PartitionFiles.removeAll",
          // The replacement has all intact batches of the segment.
          "SegmentPatch.splice",
          // The original of an unfinished copy has changed.
          "LogMove.copyMore",
          "LogMove.copyFile",
          "LogMove.copyOtherFiles",
          // A snapshot has replaced the entries, or the quorum's leader lacks them.
          "JournalFile.delete",
          "JournalFile.truncate",
          "VoterDirectory.readSegments");

  @ArchTest
  static final ArchRule one_class_removes_bytes_from_logs_and_journals =
      noClasses()
          .that()
          .resideInAnyPackage(
              "dev.ritsem.broker.log..",
              "dev.ritsem.broker.replication..",
              "dev.ritsem.broker.metadata.quorum..")
          .and()
          .doNotBelongToAnyOf(Removal.class, NioDisk.class)
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe("it deletes, cuts or renames", RemovalRules::removes));

  @ArchTest
  static void records_are_destroyed_only_after_a_decision(JavaClasses classes) {
    assertThat(
            classes.get(Removal.class).getAccessesToSelf().stream()
                .filter(access -> access.getName().startsWith("destroy"))
                .map(access ->
                    access.getOriginOwner().getSimpleName() + "." + access.getOrigin().getName()))
        .hasSameElementsAs(MAY_DESTROY);
  }

  private static boolean removes(JavaAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    return (owner.isAssignableTo(Disk.class)
            || owner.isAssignableTo(DiskFile.class)
            || owner.isEquivalentTo(Files.class))
        && access.getName().matches("delete.*|truncate|rename|move");
  }
}
