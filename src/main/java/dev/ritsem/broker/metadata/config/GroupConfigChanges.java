package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigEvent.GroupConfigsChanged;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.DuplicateNames;
import dev.ritsem.broker.metadata.controller.MetadataMemoryLimit;
import dev.ritsem.broker.metadata.controller.PolicyCheck;
import dev.ritsem.broker.metadata.controller.PolicyVerdicts;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The controller's logic for changes of group configs. The resulting configs are validated
 * together; the operations on one group are atomic.
 */
final class GroupConfigChanges {
  private final GroupConfigRules rules;

  GroupConfigChanges(GroupConfigRules rules) {
    this.rules = rules;
  }

  ControllerResult<List<GroupConfigResult>> alter(
      ClusterImage image,
      List<GroupConfigAlteration> alterations,
      boolean validateOnly,
      PolicyVerdicts policies) {
    checkSize(alterations);
    Set<String> repeated =
        DuplicateNames.in(alterations.stream().map(GroupConfigAlteration::group).toList());
    List<GroupConfigResult> results = new ArrayList<>();
    List<MetadataEvent> events = new ArrayList<>();
    MetadataMemoryLimit room =
        new MetadataMemoryLimit("group configs", GroupConfigsImage.of(image)::bytes);
    for (GroupConfigAlteration alteration : alterations) {
      String group = alteration.group();
      try {
        if (repeated.contains(group)) {
          throw WireException.invalidRequest("Each resource must appear at most once.");
        }
        Map<String, String> before = GroupConfigsImage.of(image).configs(group);
        Map<String, String> after = after(before, alteration);
        policies.requireConfigs(
            PolicyCheck.Resource.GROUP,
            group,
            ConfigOperation.keys(alteration.operations()),
            before,
            after);
        room.take(
            GroupConfigsImage.bytesOf(group, before), GroupConfigsImage.bytesOf(group, after));
        ConfigDifference.addEvent(
            before, after, (set, removed) -> new GroupConfigsChanged(group, set, removed), events);
        results.add(new GroupConfigResult(group, ErrorCode.NONE, null));
      } catch (WireException e) {
        results.add(new GroupConfigResult(group, e.error(), e.getMessage()));
      }
    }
    RequestLimits.checkEvents(events);
    return new ControllerResult<>(validateOnly ? List.of() : events, results);
  }

  static void checkSize(List<GroupConfigAlteration> alterations) {
    RequestLimits.checkEntries(alterations);
    RequestLimits.checkText(
        alterations.stream()
            .mapToLong(one -> one.group().length() + ConfigOperation.textOf(one.operations()))
            .sum());
  }

  private Map<String, String> after(Map<String, String> before, GroupConfigAlteration alteration) {
    List<ConfigOperation> operations = alteration.operations();
    ConfigOperation.check(operations);
    Map<String, String> after = new TreeMap<>(alteration.replaceAll() ? Map.of() : before);
    for (ConfigOperation operation : operations) {
      String value = operation.applyTo(null); // no group config is a list
      if (value == null) {
        after.remove(operation.key());
      } else {
        after.put(operation.key(), value.trim());
      }
    }
    if (alteration.group().isEmpty()) {
      throw WireException.invalidRequest("Default group resources are not allowed.");
    }
    rules.validate(after);
    return after;
  }
}
