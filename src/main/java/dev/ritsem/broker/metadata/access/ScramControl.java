package dev.ritsem.broker.metadata.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.access.ScramEvent.ScramCredentialRemoved;
import dev.ritsem.broker.metadata.access.ScramEvent.ScramCredentialSet;
import dev.ritsem.broker.metadata.access.ScramRequest.AlterScramCredentials;
import dev.ritsem.broker.metadata.access.ScramRequest.CreateFirstScramCredential;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The controller's decisions about SCRAM credentials. The changes of a request are independent. */
public final class ScramControl implements SubjectControl {
  @Override
  public void register(Decisions decisions) {
    decisions.on(
        AlterScramCredentials.class, (image, request) -> alter(image, request.alterations()));
    decisions.on(
        CreateFirstScramCredential.class,
        (image, request) ->
            createFirst(
                image, Stream.concat(Stream.of(request.credential()), request.others().stream())));
  }

  private static ControllerResult<List<ScramResult>> createFirst(
      ClusterImage image, Stream<ScramRecord> credentials) {
    return ScramImage.of(image).all().isEmpty()
        ? alter(
            image,
            credentials.map(one -> new ScramAlteration(one.user(), one.mechanism(), one)).toList())
        : new ControllerResult<>(List.of(), List.of());
  }

  private static ControllerResult<List<ScramResult>> alter(
      ClusterImage image, List<ScramAlteration> alterations) {
    RequestLimits.checkText(alterations.stream().mapToLong(one -> one.user().length()).sum());
    List<ScramResult> results = new ArrayList<>();
    List<MetadataEvent> events = new ArrayList<>();
    for (ScramAlteration alteration : alterations) {
      String user = alteration.user();
      ScramRecord credential = alteration.credential();
      if (credential != null) {
        events.add(EventWrites.checked(new ScramCredentialSet(credential)));
      } else if (ScramImage.of(image).find(user, alteration.mechanism()) != null) {
        events.add(new ScramCredentialRemoved(user, alteration.mechanism()));
      } else {
        results.add(
            new ScramResult(
                user,
                ErrorCode.RESOURCE_NOT_FOUND,
                "Attempt to delete a user credential that does not exist"));
        continue;
      }
      results.add(new ScramResult(user, ErrorCode.NONE, null));
    }
    RequestLimits.checkEvents(events);
    return new ControllerResult<>(events, results);
  }
}
