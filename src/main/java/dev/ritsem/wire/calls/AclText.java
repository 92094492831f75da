package dev.ritsem.wire.calls;

import dev.ritsem.base.LetterCase;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** ACLs in words, the same in commands and in an {@link AccessDecision}. */
public final class AclText {
  private static final String ANYTHING = "*";

  private AclText() {}

  /** An ACL in words: allow User:billing to read topic orders*. */
  public static String of(AclBinding binding) {
    AccessControlEntry entry = binding.entry();
    return "%s %s to %s %s%s"
        .formatted(
            lower(entry.permissionType()),
            entry.principal(),
            lower(entry.operation()),
            resource(binding.pattern()),
            entry.host().equals(ANYTHING) ? "" : " from " + entry.host());
  }

  public static String resource(ResourcePattern pattern) {
    return pattern.resourceType() == ResourceType.CLUSTER
        ? "the cluster"
        : "%s %s%s"
            .formatted(
                lower(pattern.resourceType()),
                pattern.name(),
                pattern.patternType() == PatternType.PREFIXED ? ANYTHING : "");
  }

  public static String lower(Enum<?> value) {
    return LetterCase.lower(value.name()).replace('_', '-');
  }
}
