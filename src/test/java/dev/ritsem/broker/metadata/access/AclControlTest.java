package dev.ritsem.broker.metadata.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.access.AclRequest.CreateAclRecords;
import dev.ritsem.broker.metadata.access.AclRequest.DeleteAclRecords;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AclControlTest {
  private static final AclFilter ALL =
      new AclFilter(AclFilter.ANY, AclFilter.ANY, null, null, null, AclFilter.ANY, AclFilter.ANY);

  private final CoreController controller =
      new CoreController(ControllerSettings.of(Settings.defaults()), Settings.defaults());

  private static AclRecord acl(String topic) {
    return new AclRecord(2, AclRecord.LITERAL, topic, "User:u", "*", 3, 3);
  }

  private <R> R ask(ControllerRequest<R> request) {
    return controller.ask(request).toCompletableFuture().join();
  }

  @Test
  void aRepeatedCreationOfAnAclChangesNothing() {
    assertThat(ask(new CreateAclRecords(List.of(acl("a"), acl("a"), acl("b"))))).isEqualTo(2);
    assertThat(ask(new CreateAclRecords(List.of(acl("a"))))).isZero();
    assertThat(AclsImage.of(controller.image()).all())
        .containsExactlyInAnyOrder(acl("a"), acl("b"));
  }

  @Test
  void eachFilterOfADeletionHasItsResult() {
    ask(new CreateAclRecords(List.of(acl("a"), acl("b"))));
    AclFilter onlyA =
        new AclFilter(2, AclFilter.MATCH, "a", null, null, AclFilter.ANY, AclFilter.ANY);

    List<AclDeletion> deletions = ask(new DeleteAclRecords(List.of(onlyA, ALL)));

    assertThat(deletions)
        .extracting(AclDeletion::deleted)
        .satisfiesExactly(
            first -> assertThat(first).containsExactly(acl("a")),
            second -> assertThat(second).containsExactlyInAnyOrder(acl("a"), acl("b")));
    assertThat(AclsImage.of(controller.image()).all()).isEmpty();
  }

  @Test
  void aDeletionReturnsALimitedNumberOfAclsHoweverOftenTheyMatch() {
    ask(new CreateAclRecords(acls(1_000)));

    List<AclDeletion> deletions = ask(new DeleteAclRecords(Collections.nCopies(50, ALL)));

    assertThat(deletions.stream().mapToInt(one -> one.deleted().size()).sum())
        .isEqualTo(RequestLimits.EVENTS_MAX);
    assertThat(deletions.get(49).error()).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(AclsImage.of(controller.image()).all()).isEmpty();
  }

  @Test
  @Tag("pre-merge")
  void manyFiltersMustNameTheirResourcesAndPrincipals() {
    List<AclRecord> acls = acls(RequestLimits.EVENTS_MAX);
    ask(new CreateAclRecords(acls));
    AclFilter none = new AclFilter(2, AclFilter.ANY, null, "User:v", null, 3, 3);

    assertThatThrownBy(() -> ask(new DeleteAclRecords(Collections.nCopies(acls.size(), none))))
        .hasMessageContaining("excessively large");
    List<AclFilter> exact =
        acls.stream()
            .map(
                acl -> new AclFilter(2, AclRecord.LITERAL, acl.resourceName(), "User:u", "*", 3, 3))
            .toList();
    assertThat(ask(new DeleteAclRecords(exact)))
        .containsExactlyElementsOf(
            acls.stream().map(acl -> new AclDeletion(ErrorCode.NONE, List.of(acl))).toList());
  }

  private static List<AclRecord> acls(int count) {
    return IntStream.range(0, count).mapToObj(i -> acl("t" + i)).toList();
  }

  @Test
  void aRequestChangesALimitedNumberOfAcls() {
    ask(new CreateAclRecords(acls(RequestLimits.EVENTS_MAX)));
    ask(new CreateAclRecords(List.of(acl("one-more"))));

    assertThat(ask(new DeleteAclRecords(List.of(ALL))))
        .containsExactly(new AclDeletion(ErrorCode.INVALID_REQUEST, List.of()));
    assertThat(AclsImage.of(controller.image()).all()).hasSize(RequestLimits.EVENTS_MAX + 1);
    List<AclRecord> tooMany =
        IntStream.rangeClosed(0, RequestLimits.EVENTS_MAX).mapToObj(i -> acl("u" + i)).toList();
    assertThatThrownBy(() -> ask(new CreateAclRecords(tooMany)))
        .hasMessageContaining("excessively large");
  }
}
